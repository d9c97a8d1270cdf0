package io.skep.agent.network.probe;

import io.skep.agent.netlink.Address;
import io.skep.agent.netlink.LinkChanges;
import io.skep.agent.netlink.LinkChanges.NewLink;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Links.Link;
import io.skep.agent.netlink.Neighbour;
import io.skep.agent.netlink.Netlink;
import io.skep.agent.netlink.Route;
import io.skep.agent.netlink.RoutingRule;
import io.skep.agent.network.datapath.MeshAddresses;
import io.skep.agent.network.datapath.RulesSnapshot.TableRef;
import io.skep.agent.network.datapath.Ruleset;
import io.skep.agent.network.datapath.Shell;
import io.skep.model.spec.Ipv4Block;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * A simulated external client for probing the routing mesh. It is a network namespace behind a veth
 * pair, so its packets are forwarded, marked and routed like those of any client.
 *
 * <p>Firewalls see the published port and the task's target port. Only after them does a rule
 * rewrite the port to that of the network check's own socket, so that no probe reaches a service.
 * In calls to netlink and nftables, a PID selects the network namespace, and 0 means the host's.
 */
final class MeshProbeClient implements AutoCloseable {

  private static final String TABLE = "inet skep_probe_mesh";
  private static final String DEVICE = "skepprobe";
  private static final String HOST_MAC = "02:53:6b:01:00:01";
  private static final String CLIENT_MAC = "02:53:6b:01:00:02";

  /** The client reaches node N at this address plus N. No host routes this range. */
  private static final long NODE_ADDRESS_BASE = Ipv4Block.address("198.18.0.0").orElseThrow();

  /** Ranks after the rules for replies to other nodes, and before the default route of a VPN. */
  private static final RoutingRule REPLY_RULE =
      RoutingRule.forDestination(101, Address.of(MeshAddresses.PROBE_CLIENT), Route.RT_TABLE_MAIN);

  /**
   * "answers" restores the target port in replies; "arriving" sends a probe to a local task, or to
   * node N's mesh address; "unmasked" preempts masquerading; "leaving" sets the probe port.
   */
  private static final String BASE_CHAINS =
      """
      chain answers { type filter hook prerouting priority -350;
      ip daddr CLIENT goto from_sockets
      }
      chain arriving { type nat hook prerouting priority -102;
      ip saddr CLIENT jump to_tasks
      iifname "DEVICE" dnat ip to ip daddr & 0.0.63.255 | MESH
      }
      chain unmasked { type nat hook postrouting priority 98;
      ip saddr CLIENT snat ip to CLIENT
      }
      chain leaving { type filter hook postrouting priority 400;
      ip saddr CLIENT goto to_sockets
      }
      """
          .replace("CLIENT", MeshAddresses.PROBE_CLIENT)
          .replace("DEVICE", DEVICE)
          .replace("MESH", MeshAddresses.ADDRESS_RANGE.withoutPrefix());

  /**
   * Where the probes to a published port arrive on this node: at a task's {@code address} on the
   * mesh's bridge, where the network check listens on {@code probePort} in the task's container.
   */
  record ProbeDestination(
      String protocol, int publishedPort, String address, int targetPort, int probePort) {}

  private final ProbeNamespace namespace = new ProbeNamespace();

  MeshProbeClient() throws IOException {}

  static InetSocketAddress nodeAddress(int node, int port) {
    return new InetSocketAddress(
        InetAddress.ofLiteral(Ipv4Block.text(NODE_ADDRESS_BASE + node)), port);
  }

  /** The ID of a thread in the client's namespace, usable like a PID. */
  long pid() {
    return namespace.pid();
  }

  /** Connects the client to this host, which has the given number in the routing mesh. */
  void connect(int nodeNumber, List<ProbeDestination> destinations)
      throws IOException, InterruptedException {
    String errors =
        Shell.run(new TableRef(0, TABLE).loadCommand(table(nodeNumber, destinations))).errors();
    if (!errors.isEmpty()) {
      throw new IOException(errors);
    }
    String router = Ipv4Block.text(NODE_ADDRESS_BASE);
    try (Netlink host = Netlink.open(0, Netlink.NETLINK_ROUTE);
        Netlink inside = namespace.netlink()) {
      disconnect(host);
      host.change(
          // The numbers are the MTU (0: default) and the PID of the namespace.
          LinkChanges.addVeth(
              new NewLink(DEVICE, HOST_MAC, 0, 0), new NewLink(DEVICE, CLIENT_MAC, 0, pid())));
      int hostEnd = Links.index(host, DEVICE);
      int clientEnd = Links.index(inside, DEVICE);
      host.change(LinkChanges.setUp(hostEnd));
      inside.change(LinkChanges.setUp(clientEnd));
      host.change(
          new Neighbour(Neighbour.Table.ARP_ND, hostEnd, CLIENT_MAC, MeshAddresses.PROBE_CLIENT)
              .addRequest());
      host.change(
          Route.of(Route.RT_TABLE_MAIN, Address.of(MeshAddresses.PROBE_CLIENT), hostEnd, "")
              .addRequest());
      host.change(REPLY_RULE.addRequest());
      inside.change(LinkChanges.addAddress(clientEnd, Address.of(MeshAddresses.PROBE_CLIENT)));
      inside.change(
          new Neighbour(Neighbour.Table.ARP_ND, clientEnd, HOST_MAC, router).addRequest());
      inside.change(
          Route.of(Route.RT_TABLE_MAIN, Address.any(false), clientEnd, router).addRequest());
    }
  }

  private static String table(int nodeNumber, List<ProbeDestination> destinations) {
    Ruleset.Builder table = new Ruleset.Builder();
    List.of("to_tasks", "to_sockets", "from_sockets").forEach(table::chain);
    String ownAddresses =
        Ipv4Block.text(NODE_ADDRESS_BASE + nodeNumber) + ", " + MeshAddresses.ipv4(nodeNumber);
    for (ProbeDestination each : destinations) {
      Object[] values = {
        each.protocol(),
        each.address(),
        each.targetPort(),
        each.probePort(),
        each.publishedPort(),
        ownAddresses
      };
      table.rule(
          "to_tasks", "ip daddr { %6$s } %1$s dport %5$d dnat ip to %2$s:%3$d".formatted(values));
      table.rule(
          "to_sockets", "ip daddr %2$s %1$s dport %3$d %1$s dport set %4$d".formatted(values));
      table.rule(
          "from_sockets", "ip saddr %2$s %1$s sport %4$d %1$s sport set %3$d".formatted(values));
    }
    return table.build(TABLE, "", BASE_CHAINS).replaceScript();
  }

  /** Removes the client's device and rules from the host, also those of a killed daemon. */
  static void remove() throws IOException, InterruptedException {
    try (Netlink host = Netlink.open(0, Netlink.NETLINK_ROUTE)) {
      disconnect(host);
    }
    var _ = Shell.run("nft delete table " + TABLE);
  }

  private static void disconnect(Netlink host) throws IOException {
    host.remove(REPLY_RULE.deleteRequest());
    Optional<Link> device = Links.read(host).named(DEVICE);
    if (device.isPresent()) {
      host.remove(LinkChanges.delete(device.get().index()));
    }
  }

  @Override
  public void close() throws IOException {
    try (namespace) {
      remove();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
