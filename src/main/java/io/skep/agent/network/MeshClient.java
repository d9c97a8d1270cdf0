package io.skep.agent.network;

import io.skep.agent.netlink.Address;
import io.skep.agent.netlink.LinkChanges;
import io.skep.agent.netlink.LinkChanges.NewLink;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Links.Link;
import io.skep.agent.netlink.Neighbour;
import io.skep.agent.netlink.Netlink;
import io.skep.agent.netlink.Route;
import io.skep.agent.netlink.RoutingRule;
import io.skep.agent.network.KernelReading.TablePlace;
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
 * rewrite the port to that of the check's own socket, so that no probe reaches a service.
 */
final class MeshClient implements AutoCloseable {
  /** The client's address on every node, from a documentation range. */
  static final String ADDRESS = "198.51.100.253";

  private static final String TABLE = "inet skep_probe_mesh";
  private static final String DEVICE = "skepprobe";
  private static final String NEAR_MAC = "02:53:6b:01:00:01";
  private static final String FAR_MAC = "02:53:6b:01:00:02";

  /** The client reaches node N at this address plus N. No host routes this range. */
  private static final long CALLED = Ipv4Block.address("198.18.0.0").orElseThrow();

  /** Ranks after the rules for replies to other nodes, and before the default route of a VPN. */
  private static final RoutingRule WAY_BACK = RoutingRule.to(101, Address.of(ADDRESS), Route.MAIN);

  private static final String HOOKS =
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
          .replace("CLIENT", ADDRESS)
          .replace("DEVICE", DEVICE)
          .replace("MESH", MeshAddresses.BLOCK.bare());

  /**
   * Where the probes to a published port arrive on this node.
   *
   * @param address the address of a task in a bridge of the mesh
   * @param target the service's target port
   * @param socket the port on which the check listens in the task's container
   */
  record Arrival(String protocol, int published, String address, int target, int socket) {}

  private final ProbeNamespace namespace = new ProbeNamespace();

  MeshClient() throws IOException {}

  static InetSocketAddress calling(int node, int port) {
    return new InetSocketAddress(InetAddress.ofLiteral(Ipv4Block.text(CALLED + node)), port);
  }

  /** The ID of a thread in the client's namespace, usable like a PID. */
  long pid() {
    return namespace.pid();
  }

  /** Connects the client to this host, which has the given node number. */
  void connect(int self, List<Arrival> arrivals) throws IOException, InterruptedException {
    String errors = Shell.run(new TablePlace(0, TABLE).write(table(self, arrivals))).errors();
    if (!errors.isEmpty()) {
      throw new IOException(errors);
    }
    String router = Ipv4Block.text(CALLED);
    try (Netlink host = Netlink.open(0, Netlink.ROUTE);
        Netlink inside = namespace.netlink()) {
      disconnect(host);
      host.change(
          LinkChanges.addVeth(
              new NewLink(DEVICE, NEAR_MAC, 0, 0), new NewLink(DEVICE, FAR_MAC, 0, pid())));
      int near = Links.index(host, DEVICE);
      int far = Links.index(inside, DEVICE);
      host.change(LinkChanges.up(near));
      inside.change(LinkChanges.up(far));
      host.change(new Neighbour(Neighbour.Table.ADDRESSES, near, FAR_MAC, ADDRESS).addition());
      host.change(Route.of(Route.MAIN, Address.of(ADDRESS), near, "").addition());
      host.change(WAY_BACK.addition());
      inside.change(LinkChanges.addAddress(far, Address.of(ADDRESS)));
      inside.change(new Neighbour(Neighbour.Table.ADDRESSES, far, NEAR_MAC, router).addition());
      inside.change(Route.of(Route.MAIN, Address.any(false), far, router).addition());
    }
  }

  private static String table(int self, List<Arrival> arrivals) {
    Ruleset.Builder table = new Ruleset.Builder();
    List.of("to_tasks", "to_sockets", "from_sockets").forEach(table::chain);
    String here = Ipv4Block.text(CALLED + self) + ", " + MeshAddresses.ipv4(self);
    for (Arrival each : arrivals) {
      Object[] values = {
        each.protocol(), each.address(), each.target(), each.socket(), each.published(), here
      };
      table.rule(
          "to_tasks", "ip daddr { %6$s } %1$s dport %5$d dnat ip to %2$s:%3$d".formatted(values));
      table.rule(
          "to_sockets", "ip daddr %2$s %1$s dport %3$d %1$s dport set %4$d".formatted(values));
      table.rule(
          "from_sockets", "ip saddr %2$s %1$s sport %4$d %1$s sport set %3$d".formatted(values));
    }
    return table.build(TABLE, "", HOOKS).whole();
  }

  /** Removes the client's device and rules from the host, also those of a killed daemon. */
  static void remove() throws IOException, InterruptedException {
    try (Netlink host = Netlink.open(0, Netlink.ROUTE)) {
      disconnect(host);
    }
    var _ = Shell.run("nft delete table " + TABLE);
  }

  private static void disconnect(Netlink host) throws IOException {
    host.remove(WAY_BACK.deletion());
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
