package io.skep.agent.network;

import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.FirewallProbe.End;
import io.skep.agent.network.FirewallProbe.Way;
import io.skep.agent.network.HostDevices.Device;
import io.skep.model.spec.Ipv4Block;
import io.skep.model.spec.PortConfig;
import io.skep.protocol.AgentQuestion.Sender;
import io.skep.protocol.NetworkUpdate.Peer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses the test connections for a check of the host's firewalls: the kinds of traffic that the
 * node currently carries, with its own devices, addresses and ports.
 */
final class FirewallProbePlan {
  /** The bridges that connect tasks with published ports. */
  static final List<String> BRIDGES =
      List.of(OverlayNames.GATEWAY_BRIDGE, OverlayNames.MESH_BRIDGE);

  private static final int MOST_PORTS = 16;
  private static final int MOST_SENDERS = 64;
  private static final int NAMES = 53;
  private static final int HTTPS = 443;

  /**
   * Arbitrary internet clients, IPv4 and IPv6. Many firewalls drop the documentation ranges, so
   * these belong to the public sink AS112. No packet to them leaves the {@link ProbeHost}.
   */
  private static final List<String> STRANGERS = List.of("192.175.48.77", "2620:4f:8000:77::1");

  /** Internet clients whose connections arrive through another node. */
  private static final List<String> FAR_STRANGERS = List.of("192.175.48.78", "2620:4f:8000:78::1");

  private final HostDevices host;
  private final NetworkState state;
  private final Peer self;
  private final Device inner;
  private final Device outer;
  private final List<FirewallProbe> probes = new ArrayList<>();

  private FirewallProbePlan(HostDevices host, NetworkState state, Peer self, Device inner) {
    this.host = host;
    this.state = state;
    this.self = self;
    this.inner = inner;
    this.outer = host.named(host.outer()).orElse(inner);
  }

  /**
   * Returns the probes for a node; none if its network device cannot be found.
   *
   * @param self the node; its address may be empty
   * @param unheard the nodes whose packets do not arrive here
   */
  static List<FirewallProbe> of(
      HostDevices host,
      NetworkState state,
      Peer self,
      List<Sender> unheard,
      List<Firewall> firewalls) {
    Optional<Device> inner =
        Optional.of(self.address())
            .filter(own -> !own.isEmpty())
            .flatMap(host::with)
            .or(() -> host.named(host.outer()));
    if (inner.isEmpty()) {
      return List.of();
    }
    FirewallProbePlan plan = new FirewallProbePlan(host, state, self, inner.get());
    unheard.stream().limit(MOST_SENDERS).forEach(plan::underlay);
    plan.overlay();
    plan.bridges().forEach(plan::outbound);
    plan.tunnel();
    for (boolean ipv6 : List.of(false, true)) {
      plan.mesh(ipv6, plan.clients(ipv6, firewalls));
    }
    return plan.probes.stream().distinct().toList();
  }

  /**
   * Returns the lost probes that indicate a fault. A published port that is open to some clients is
   * taken to be closed to the others on purpose. If it is open to arbitrary internet clients, only
   * the probes of the banned clients are excused.
   */
  static List<FirewallProbe> blocked(Collection<FirewallProbe> tried, Set<FirewallProbe> passed) {
    List<FirewallProbe> lost = tried.stream().filter(each -> !passed.contains(each)).toList();
    List<FirewallProbe> refused =
        lost.stream()
            .filter(each -> each.way() == Way.MESH)
            .filter(each -> passed.stream().anyMatch(other -> differInClient(each, other)))
            .toList();
    List<FirewallProbe> restricted =
        refused.stream().filter(each -> isStranger(each.from())).toList();
    return lost.stream()
        .filter(each -> !refused.contains(each))
        .filter(
            each ->
                !each.isOfMesh() || restricted.stream().noneMatch(other -> havePort(each, other)))
        .toList();
  }

  static boolean isStranger(End client) {
    return STRANGERS.contains(client.address());
  }

  private static boolean differInClient(FirewallProbe one, FirewallProbe other) {
    return other.way() == one.way() && havePort(one, other) && other.target().equals(one.target());
  }

  private static boolean havePort(FirewallProbe one, FirewallProbe other) {
    return one.protocol().equals(other.protocol()) && one.to().port() == other.to().port();
  }

  private void underlay(Sender sender) {
    End from = new End(inner.name(), NamedClients.literal(sender.address()).orElseThrow(), 0);
    own(inner, from.isIpv6())
        .ifPresent(own -> add(Way.UNDERLAY, "udp", from, new End("", own, sender.port())));
  }

  /** The host's address on a device, preferring the node's advertised address. */
  private Optional<String> own(Device device, boolean ipv6) {
    boolean advertised =
        !self.address().isEmpty()
            && self.address().contains(":") == ipv6
            && host.with(self.address()).equals(Optional.of(device));
    return advertised ? Optional.of(self.address()) : device.address(ipv6);
  }

  /** Probes only the newest bridge, which is the one that per-bridge rules would miss. */
  private void overlay() {
    host.overlays().reversed().stream()
        .flatMap(
            bridge ->
                state.networks().values().stream()
                    .filter(each -> OverlayNames.bridge(each.vxlan()).equals(bridge.name())))
        .findFirst()
        .ifPresent(
            network -> {
              String bridge = OverlayNames.bridge(network.vxlan());
              String gateway = OverlayNames.gateway(network);
              add(
                  Way.OVERLAY,
                  "udp",
                  new End(bridge, neighbour(gateway, 3), 0),
                  new End(bridge, gateway, NAMES));
            });
  }

  /** Returns another address in a gateway's subnet, whether the gateway is first or last in it. */
  private static String neighbour(String gateway, int bits) {
    return Ipv4Block.text(Ipv4Block.address(gateway).orElseThrow() ^ bits);
  }

  private List<Device> bridges() {
    return BRIDGES.stream()
        .flatMap(name -> host.named(name).stream())
        .filter(bridge -> bridge.connected() && bridge.address(false).isPresent())
        .toList();
  }

  private void outbound(Device bridge) {
    if (outer.address(false).isPresent()) {
      String gateway = bridge.address(false).orElseThrow();
      End to = new End(outer.name(), STRANGERS.getFirst(), HTTPS);
      add(Way.OUTBOUND, "tcp", new End(bridge.name(), neighbour(gateway, 3), 0), to);
      add(Way.MASQUERADED, "tcp", new End(bridge.name(), neighbour(gateway, 2), 0), to);
    }
  }

  private void tunnel() {
    if (host.named(Tunnel.DEVICE).isPresent()) {
      for (Peer other : other().stream().toList()) {
        End here = new End("", MeshAddresses.tunnel(self.number()), state.port());
        End there = new End(Tunnel.DEVICE, MeshAddresses.tunnel(other.number()), state.port());
        add(Way.FROM_TUNNEL, "udp", there, here);
        add(Way.INTO_TUNNEL, "udp", here, there);
      }
    }
  }

  private Optional<Peer> other() {
    return state.nodes().values().stream()
        .filter(peer -> !peer.id().equals(self.id()) && !peer.address().isEmpty())
        .min(Comparator.comparingInt(Peer::number));
  }

  /** An internet client, the sources that firewalls name, and a node; only of this IP version. */
  private List<End> clients(boolean ipv6, List<Firewall> firewalls) {
    List<String> named = NamedClients.of(firewalls, ipv6, containerGateways());
    List<End> clients = new ArrayList<>();
    if (own(outer, ipv6).isPresent()) {
      clients.add(new End(outer.name(), STRANGERS.get(ipv6 ? 1 : 0), 0));
      named.stream()
          .filter(address -> !isOfNode(address))
          .forEach(address -> clients.add(new End(outer.name(), address, 0)));
    }
    if (own(inner, ipv6).isPresent()) {
      other()
          .map(Peer::address)
          .filter(address -> address.contains(":") == ipv6)
          .ifPresent(address -> clients.add(new End(inner.name(), address, 0)));
    }
    return clients;
  }

  private boolean isOfNode(String address) {
    return host.with(address).isPresent()
        || state.nodes().values().stream().anyMatch(peer -> peer.address().equals(address));
  }

  private List<String> containerGateways() {
    return host.all().stream()
        .filter(device -> !device.equals(inner) && !device.equals(outer))
        .flatMap(device -> device.address(false).stream())
        .toList();
  }

  private void mesh(boolean ipv6, List<End> clients) {
    if (clients.isEmpty() || host.named(MeshAddresses.DEVICE).isEmpty()) {
      return;
    }
    for (PortConfig port : ports()) {
      int published = (int) port.publishedPort();
      List<End> tasks =
          bridges().stream().map(bridge -> task(bridge, ipv6, (int) port.targetPort())).toList();
      List<End> targets = new ArrayList<>(tasks);
      other()
          .ifPresent(
              peer -> targets.add(new End(MeshAddresses.DEVICE, inMesh(peer, ipv6), published)));
      for (End client : clients) {
        End to =
            new End(
                "", own(host.named(client.device()).orElseThrow(), ipv6).orElseThrow(), published);
        targets.forEach(
            target -> probes.add(new FirewallProbe(Way.MESH, protocol(port), client, to, target)));
      }
      if (other().isPresent()) {
        End client = new End(MeshAddresses.DEVICE, FAR_STRANGERS.get(ipv6 ? 1 : 0), 0);
        End to = new End("", inMesh(self, ipv6), published);
        tasks.forEach(
            task ->
                probes.add(new FirewallProbe(Way.MESH_ARRIVING, protocol(port), client, to, task)));
      }
    }
  }

  /** Takes each service's first port before any second, so that a range crowds out no service. */
  private List<PortConfig> ports() {
    List<List<PortConfig>> services =
        state.services().values().stream()
            .map(
                service ->
                    service.ports().stream()
                        .filter(port -> port.publishedPort() > 0 && !protocol(port).equals("sctp"))
                        .limit(MOST_PORTS)
                        .toList())
            .filter(ports -> !ports.isEmpty())
            .sorted(Comparator.comparingLong(ports -> ports.getFirst().publishedPort()))
            .toList();
    return Stream.concat(
            services.stream().map(List::getFirst),
            services.stream().flatMap(ports -> ports.stream().skip(1)))
        .limit(MOST_PORTS)
        .toList();
  }

  private static String protocol(PortConfig port) {
    String given = Objects.requireNonNullElse(port.protocol(), "");
    return given.isEmpty() ? "tcp" : given.toLowerCase(Locale.ROOT);
  }

  private static String inMesh(Peer node, boolean ipv6) {
    return ipv6 ? MeshAddresses.ipv6(node.number()) : MeshAddresses.ipv4(node.number());
  }

  private static End task(Device bridge, boolean ipv6, int port) {
    String address = neighbour(bridge.address(false).orElseThrow(), 3);
    String subnet6 =
        bridge.name().equals(OverlayNames.MESH_BRIDGE)
            ? OverlayNames.MESH_SUBNET6
            : OverlayNames.GATEWAY_SUBNET6;
    return new End(
        bridge.name(), ipv6 ? OverlayNames.meshAddress6(subnet6, address) : address, port);
  }

  private void add(Way way, String protocol, End from, End to) {
    probes.add(FirewallProbe.direct(way, protocol, from, to));
  }
}
