package io.skep.agent.network.probe;

import io.skep.agent.engine.HostIpv6;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.netlink.Address;
import io.skep.agent.netlink.LinkChanges;
import io.skep.agent.netlink.LinkChanges.NewLink;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Neighbour;
import io.skep.agent.netlink.Netlink;
import io.skep.agent.netlink.Route;
import io.skep.agent.netlink.RoutingRule;
import io.skep.agent.network.datapath.MeshAddresses;
import io.skep.agent.network.datapath.Shell;
import io.skep.agent.network.datapath.Sysctl;
import io.skep.agent.network.probe.FirewallProbe.Endpoint;
import io.skep.agent.network.probe.FirewallProbe.TrafficKind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

/**
 * A simulation of this host in private network namespaces, into which copies of its firewalls are
 * loaded. It has devices with the same names, and a namespace behind each. So the kernel itself
 * evaluates the rules, and no probe leaves the host or reaches a real container. Not thread-safe.
 */
final class ProbeHost implements AutoCloseable {
  /** Each attempt at a probe uses another source port, so that it is a new connection. */
  private static final int MAX_ATTEMPTS = 32;

  private static final int FIRST_PORT = 10_000;
  private static final String HOST_MAC = "02:00:00:00:01:01";
  private static final String PEER_MAC = "02:00:00:00:01:02";
  private static final String PEER_DEVICE = "far";

  /** The next hop of all routes. A static neighbour entry for it replaces ARP. */
  private static final String NEXT_HOP = "169.254.0.1";

  private static final String NEXT_HOP6 = "fe80::1";

  /** The host's uplink address, for masquerading. */
  private static final String UPLINK_ADDRESS = "192.175.48.79";

  /** Imitates the routing mesh's nftables chains around a firewall. Capitals are placeholders. */
  private static final String NFT_TABLE =
      """
      table inet skep {
      chain first { type filter hook prerouting priority -310;
      iifname "OVERLAY" notrack
      iifname "MESH" meta mark set MARK
      }
      chain arriving { type nat hook prerouting priority -101;
      TRANSLATIONS
      }
      chain marks { type filter hook prerouting priority 300;
      iifname "MESH" ct state new ct mark set MARK
      iifname "MESH" meta mark set 0
      ct direction reply ct mark MARK meta mark set MARK
      }
      }
      """
          .replace("MESH", MeshAddresses.DEVICE)
          .replace("MARK", String.valueOf(MeshAddresses.PACKET_MARK));

  private static final List<Sysctl> ROUTER_SYSCTLS =
      List.of(
          new Sysctl(Sysctl.ipv4File("all", "rp_filter"), "0"),
          new Sysctl(Sysctl.ipv4File("default", "rp_filter"), "0"),
          new Sysctl("/proc/sys/net/ipv4/ip_forward", "1"),
          new Sysctl(HostIpv6.sysctlPath("all", "forwarding"), "1"));

  /** The routing table for replies to routing mesh clients that came in through another node. */
  private static final int REPLY_TABLE = 100;

  private final List<FirewallProbe> probes;
  private final ProbeNamespace host = new ProbeNamespace();

  /** The namespace behind each device, by device name; on an overlay bridge, by address. */
  private final Map<String, ProbeNamespace> peers = new LinkedHashMap<>();

  private int attempts;

  private ProbeHost(List<FirewallProbe> probes) throws IOException {
    this.probes = probes;
  }

  /** Builds a simulated host without a firewall, wired so that these probes pass. */
  static ProbeHost of(List<FirewallProbe> probes) throws IOException, InterruptedException {
    ProbeHost simulated = new ProbeHost(probes);
    try {
      simulated.build();
      return simulated;
    } catch (IOException | InterruptedException | RuntimeException e) {
      simulated.close();
      throw e;
    }
  }

  private void build() throws IOException, InterruptedException {
    List<String> rules = new ArrayList<>();
    for (Sysctl each : ROUTER_SYSCTLS) {
      each.writeInNamespaceOf(host.pid());
    }
    try (Netlink kernel = host.netlink()) {
      kernel.change(LinkChanges.setUp(Links.index(kernel, "lo")));
      for (FirewallProbe probe : probes) {
        connect(
            kernel,
            probe.from(),
            probe.kind() == TrafficKind.MESH_FROM_NODE ? REPLY_TABLE : Route.RT_TABLE_MAIN);
        connect(kernel, probe.dnatTarget(), Route.RT_TABLE_MAIN);
        for (Endpoint endpoint : List.of(probe.from(), probe.to())) {
          if (endpoint.isHost()) {
            String device = probe.from().isHost() ? probe.to().device() : probe.from().device();
            addAddress(kernel, device, endpoint.address());
          }
        }
        if (probe.kind() == TrafficKind.MASQUERADED) {
          addAddress(kernel, probe.to().device(), UPLINK_ADDRESS);
          // Drop replies to the container's own address, so that only masquerading passes.
          try (Netlink peer = namespaceOf(probe.to()).netlink()) {
            Address containerAddress = Address.of(probe.from().address());
            peer.change(
                new Route(Route.Kind.BLACKHOLE, Route.RT_TABLE_MAIN, containerAddress, 0, "", 0, 0)
                    .addRequest());
          }
        }
        if (probe.isMeshTraffic()) {
          rules.add(dnatRule(probe));
        }
      }
      for (boolean ipv6 : probes.stream().map(probe -> probe.to().isIpv6()).distinct().toList()) {
        kernel.change(
            RoutingRule.forMark(ipv6, 1, MeshAddresses.PACKET_MARK, -1, REPLY_TABLE).addRequest());
      }
    }
    String table =
        NFT_TABLE
            .replace("OVERLAY", overlayBridge())
            .replace("TRANSLATIONS", String.join("\n", rules));
    String errors = Shell.run(commandIn(host, "nft -f -", table)).errors();
    if (!errors.isEmpty()) {
      throw new IOException(errors);
    }
  }

  private String overlayBridge() {
    return probes.stream()
        .filter(probe -> probe.kind() == TrafficKind.OVERLAY)
        .map(probe -> probe.to().device())
        .findFirst()
        .orElse("none");
  }

  /** Returns the DNAT rule that imitates the routing mesh for one probe's source ports. */
  private String dnatRule(FirewallProbe probe) {
    Endpoint target = probe.dnatTarget();
    int first = firstPort(probe);
    return (target.isIpv6()
            ? "%s sport %d-%d dnat ip6 to [%s]:%d"
            : "%s sport %d-%d dnat ip to %s:%d")
        .formatted(
            probe.protocol(), first, first + MAX_ATTEMPTS - 1, target.address(), target.port());
  }

  private int firstPort(FirewallProbe probe) {
    return FIRST_PORT + MAX_ATTEMPTS * probes.indexOf(probe);
  }

  /** Gives one end of a probe its namespace, its address, and routes to and from the host. */
  private void connect(Netlink kernel, Endpoint end, int routingTable) throws IOException {
    if (end.isHost()) {
      return;
    }
    boolean bridged = OverlayNames.isOverlayBridge(end.device());
    if (!peers.containsKey(peerKey(end))) {
      addVeth(kernel, end, bridged);
    }
    try (Netlink peer = namespaceOf(end).netlink()) {
      peer.change(LinkChanges.setUp(Links.index(peer, PEER_DEVICE)));
      addAddress(peer, PEER_DEVICE, end.address());
      // The two containers of a bridge are each other's next hop.
      String mac = isOverlayClient(end) ? PEER_MAC : HOST_MAC;
      addRoute(peer, Route.RT_TABLE_MAIN, Address.any(end.isIpv6()), PEER_DEVICE, mac);
    }
    if (!bridged) {
      addRoute(kernel, routingTable, Address.of(end.address()), end.device(), PEER_MAC);
    }
  }

  private void addVeth(Netlink kernel, Endpoint end, boolean bridged) throws IOException {
    ProbeNamespace peer = new ProbeNamespace();
    peers.put(peerKey(end), peer);
    String hostEnd = bridged ? "veth" + peers.size() : end.device();
    kernel.change(
        LinkChanges.addVeth(
            new NewLink(hostEnd, bridged ? "" : HOST_MAC, 0, 0),
            new NewLink(PEER_DEVICE, isOverlayClient(end) ? HOST_MAC : PEER_MAC, 0, peer.pid())));
    int index = Links.index(kernel, hostEnd);
    if (bridged) {
      if (Links.read(kernel).named(end.device()).isEmpty()) {
        kernel.change(LinkChanges.add(new NewLink(end.device()), "bridge"));
      }
      int bridge = Links.index(kernel, end.device());
      kernel.change(LinkChanges.setUp(bridge));
      kernel.change(LinkChanges.setMaster(index, bridge));
    }
    kernel.change(LinkChanges.setUp(index));
  }

  private boolean isOverlayClient(Endpoint end) {
    return probes.stream()
        .anyMatch(probe -> probe.kind() == TrafficKind.OVERLAY && probe.from().equals(end));
  }

  private static void addRoute(Netlink kernel, int table, Address to, String device, String mac)
      throws IOException {
    int index = Links.index(kernel, device);
    String next = to.isIpv6() ? NEXT_HOP6 : NEXT_HOP;
    kernel.change(new Neighbour(Neighbour.Table.ARP_ND, index, mac, next).addRequest());
    kernel.change(Route.of(table, to, index, next).addRequest());
  }

  private static void addAddress(Netlink kernel, String device, String address) throws IOException {
    kernel.change(LinkChanges.addAddress(Links.index(kernel, device), Address.of(address)));
  }

  private static String peerKey(Endpoint end) {
    return OverlayNames.isOverlayBridge(end.device()) ? end.address() : end.device();
  }

  private ProbeNamespace namespaceOf(Endpoint end) {
    return end.isHost() ? host : Objects.requireNonNull(peers.get(peerKey(end)));
  }

  private static String commandIn(ProbeNamespace namespace, String command, String input) {
    // A random delimiter, as a comment in the rules could contain any fixed word as a line.
    String delimiter = UUID.randomUUID().toString();
    return "nsenter --net=/proc/%d/ns/net %s <<'%s'\n%s\n%s\n"
        .formatted(namespace.pid(), command, delimiter, input, delimiter);
  }

  /** Loads a firewall, and returns the errors; empty on success. */
  String load(Firewall firewall) throws InterruptedException {
    try (Netlink kernel = host.netlink()) {
      Links existing = Links.read(kernel);
      for (String device : firewall.devices()) {
        if (existing.named(device).isEmpty()) {
          kernel.change(LinkChanges.add(new NewLink(device), "bridge"));
        }
      }
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
    return Shell.run(commandIn(host, firewall.loadCommand(), firewall.rules())).errors();
  }

  void unload(Firewall firewall) throws InterruptedException {
    Shell.run(commandIn(host, firewall.loadCommand(), firewall.unloadScript()));
  }

  void changeFirewalls(Collection<String> commands) throws InterruptedException {
    Shell.run(commandIn(host, "sh", String.join("\n", commands)));
  }

  /** Sends some of the probes concurrently, and returns those that pass. */
  Set<FirewallProbe> passing(Collection<FirewallProbe> selected, Duration timeout)
      throws IOException {
    if (++attempts == MAX_ATTEMPTS) {
      throw new IOException("there are too many firewalls to try one by one");
    }
    try (ProbeConnections connections = new ProbeConnections(this::namespaceOf)) {
      for (FirewallProbe probe : selected) {
        connections.begin(probe, firstPort(probe) + attempts);
      }
      return connections.await(timeout);
    }
  }

  @Override
  public void close() {
    peers.values().forEach(ProbeNamespace::close);
    host.close();
  }
}
