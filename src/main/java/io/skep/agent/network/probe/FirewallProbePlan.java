package io.skep.agent.network.probe;

import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.datapath.MeshAddresses;
import io.skep.agent.network.datapath.Tunnel;
import io.skep.agent.network.probe.FirewallProbe.Endpoint;
import io.skep.agent.network.probe.FirewallProbe.TrafficKind;
import io.skep.agent.network.probe.HostDevices.Device;
import io.skep.agent.network.state.NetworkState;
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
 * node currently carries, with its own devices, addresses and ports. Each {@link Endpoint} is
 * behind a device, or on the host itself if its device is "". "Mesh" is the routing mesh for
 * published ports, "tunnel" is WireGuard, and "underlay" is the network between the hosts.
 */
final class FirewallProbePlan {
  /** The bridges that connect tasks with published ports. */
  static final List<String> GATEWAY_BRIDGES =
      List.of(OverlayNames.GATEWAY_BRIDGE, OverlayNames.MESH_BRIDGE);

  private static final int MAX_PORTS = 16;
  private static final int MAX_SENDERS = 64;
  private static final int DNS_PORT = 53;
  private static final int HTTPS_PORT = 443;

  /**
   * Arbitrary internet clients, IPv4 and IPv6. Many firewalls drop the documentation ranges, so
   * these belong to the public sink AS112. Probes stay in private namespaces, and never reach it.
   */
  private static final List<String> INTERNET_CLIENTS =
      List.of("192.175.48.77", "2620:4f:8000:77::1");

  /** Internet clients whose connections arrive through another node. */
  private static final List<String> FORWARDED_CLIENTS =
      List.of("192.175.48.78", "2620:4f:8000:78::1");

  private final HostDevices host;
  private final NetworkState state;
  private final Peer self;
  private final Device clusterDevice; // has the node's address in the swarm
  private final Device uplink; // has the default route
  private final List<FirewallProbe> probes = new ArrayList<>();

  private FirewallProbePlan(HostDevices host, NetworkState state, Peer self, Device clusterDevice) {
    this.host = host;
    this.state = state;
    this.self = self;
    this.clusterDevice = clusterDevice;
    this.uplink = host.named(host.uplink()).orElse(clusterDevice);
  }

  /** Returns the probes for a node; none if its network device cannot be found. */
  static List<FirewallProbe> of(
      HostDevices host,
      NetworkState state,
      Peer self, // its address may be empty
      List<Sender> unreachableSenders, // the nodes whose packets do not arrive here
      List<Firewall> firewalls) {
    Optional<Device> clusterDevice =
        Optional.of(self.address())
            .filter(address -> !address.isEmpty())
            .flatMap(host::withAddress)
            .or(() -> host.named(host.uplink()));
    if (clusterDevice.isEmpty()) {
      return List.of();
    }
    FirewallProbePlan plan = new FirewallProbePlan(host, state, self, clusterDevice.get());
    unreachableSenders.stream().limit(MAX_SENDERS).forEach(plan::addUnderlayProbe);
    plan.addOverlayProbe();
    plan.activeBridges().forEach(plan::addOutboundProbes);
    plan.addTunnelProbes();
    for (boolean ipv6 : List.of(false, true)) {
      plan.addMeshProbes(ipv6, plan.clients(ipv6, firewalls));
    }
    return plan.probes.stream().distinct().toList();
  }

  /**
   * Returns the lost probes that indicate a fault. If a published port is open to some clients, it
   * is taken to be closed to the others on purpose, so their probes are no fault. If those others
   * include the internet clients, no lost mesh probe of that port is a fault.
   */
  static List<FirewallProbe> wronglyBlocked(
      Collection<FirewallProbe> sent, Set<FirewallProbe> passed) {
    List<FirewallProbe> lost = sent.stream().filter(each -> !passed.contains(each)).toList();
    List<FirewallProbe> bannedClients =
        lost.stream()
            .filter(each -> each.kind() == TrafficKind.MESH_FROM_CLIENT)
            .filter(each -> passed.stream().anyMatch(other -> differOnlyInClient(each, other)))
            .toList();
    List<FirewallProbe> bannedInternet =
        bannedClients.stream().filter(each -> isInternetClient(each.from())).toList();
    return lost.stream()
        .filter(each -> !bannedClients.contains(each))
        .filter(
            each ->
                !each.isMeshTraffic()
                    || bannedInternet.stream().noneMatch(other -> haveSamePort(each, other)))
        .toList();
  }

  static boolean isInternetClient(Endpoint client) {
    return INTERNET_CLIENTS.contains(client.address());
  }

  private static boolean differOnlyInClient(FirewallProbe one, FirewallProbe other) {
    return other.kind() == one.kind()
        && haveSamePort(one, other)
        && other.dnatTarget().equals(one.dnatTarget());
  }

  private static boolean haveSamePort(FirewallProbe one, FirewallProbe other) {
    return one.protocol().equals(other.protocol()) && one.to().port() == other.to().port();
  }

  private void addUnderlayProbe(Sender sender) {
    Endpoint from =
        new Endpoint(
            clusterDevice.name(),
            FirewallSources.canonicalAddress(sender.address()).orElseThrow(),
            0);
    hostAddress(clusterDevice, from.isIpv6())
        .ifPresent(
            address ->
                add(TrafficKind.UNDERLAY, "udp", from, new Endpoint("", address, sender.port())));
  }

  /** The host's address on a device, preferring the node's advertised address. */
  private Optional<String> hostAddress(Device device, boolean ipv6) {
    boolean advertised =
        !self.address().isEmpty()
            && self.address().contains(":") == ipv6
            && host.withAddress(self.address()).equals(Optional.of(device));
    return advertised ? Optional.of(self.address()) : device.firstAddress(ipv6);
  }

  /** Probes only the newest overlay's bridge: firewall rules that list bridges would miss it. */
  private void addOverlayProbe() {
    host.overlayBridges().reversed().stream()
        .flatMap(
            bridge ->
                state.networks().values().stream()
                    .filter(each -> OverlayNames.bridgeDevice(each.vxlan()).equals(bridge.name())))
        .findFirst()
        .ifPresent(
            network -> {
              String bridge = OverlayNames.bridgeDevice(network.vxlan());
              String gateway = OverlayNames.gateway(network);
              add(
                  TrafficKind.OVERLAY,
                  "udp",
                  new Endpoint(bridge, nearbyAddress(gateway, 3), 0),
                  new Endpoint(bridge, gateway, DNS_PORT));
            });
  }

  /** Returns another address in a gateway's subnet, whether the gateway is first or last in it. */
  private static String nearbyAddress(String gateway, int xorMask) {
    return Ipv4Block.text(Ipv4Block.address(gateway).orElseThrow() ^ xorMask);
  }

  private List<Device> activeBridges() {
    return GATEWAY_BRIDGES.stream()
        .flatMap(name -> host.named(name).stream())
        .filter(
            bridge -> bridge.connected() && bridge.firstAddress(false).isPresent()) // false: IPv4
        .toList();
  }

  private void addOutboundProbes(Device bridge) {
    if (uplink.firstAddress(false).isPresent()) {
      String gateway = bridge.firstAddress(false).orElseThrow();
      Endpoint to = new Endpoint(uplink.name(), INTERNET_CLIENTS.getFirst(), HTTPS_PORT);
      add(
          TrafficKind.OUTBOUND,
          "tcp",
          new Endpoint(bridge.name(), nearbyAddress(gateway, 3), 0),
          to);
      add(
          TrafficKind.MASQUERADED,
          "tcp",
          new Endpoint(bridge.name(), nearbyAddress(gateway, 2), 0),
          to);
    }
  }

  private void addTunnelProbes() {
    if (host.named(Tunnel.DEVICE).isPresent()) {
      for (Peer other : otherNode().stream().toList()) {
        Endpoint local = new Endpoint("", MeshAddresses.tunnelAddress(self.number()), state.port());
        Endpoint remote =
            new Endpoint(Tunnel.DEVICE, MeshAddresses.tunnelAddress(other.number()), state.port());
        add(TrafficKind.FROM_TUNNEL, "udp", remote, local);
        add(TrafficKind.INTO_TUNNEL, "udp", local, remote);
      }
    }
  }

  private Optional<Peer> otherNode() {
    return state.nodes().values().stream()
        .filter(peer -> !peer.id().equals(self.id()) && !peer.address().isEmpty())
        .min(Comparator.comparingInt(Peer::number));
  }

  /** An internet client, the sources that firewalls name, and a node; only of this IP version. */
  private List<Endpoint> clients(boolean ipv6, List<Firewall> firewalls) {
    List<String> firewallSources =
        FirewallSources.sampleAddresses(firewalls, ipv6, containerGateways());
    List<Endpoint> clients = new ArrayList<>();
    if (hostAddress(uplink, ipv6).isPresent()) {
      clients.add(new Endpoint(uplink.name(), INTERNET_CLIENTS.get(ipv6 ? 1 : 0), 0));
      firewallSources.stream()
          .filter(address -> !isNodeAddress(address))
          .forEach(address -> clients.add(new Endpoint(uplink.name(), address, 0)));
    }
    if (hostAddress(clusterDevice, ipv6).isPresent()) {
      otherNode()
          .map(Peer::address)
          .filter(address -> address.contains(":") == ipv6)
          .ifPresent(address -> clients.add(new Endpoint(clusterDevice.name(), address, 0)));
    }
    return clients;
  }

  private boolean isNodeAddress(String address) {
    return host.withAddress(address).isPresent()
        || state.nodes().values().stream().anyMatch(peer -> peer.address().equals(address));
  }

  private List<String> containerGateways() {
    return host.all().stream()
        .filter(device -> !device.equals(clusterDevice) && !device.equals(uplink))
        .flatMap(device -> device.firstAddress(false).stream())
        .toList();
  }

  private void addMeshProbes(boolean ipv6, List<Endpoint> clients) {
    if (clients.isEmpty() || host.named(MeshAddresses.DEVICE).isEmpty()) {
      return;
    }
    for (PortConfig port : ports()) {
      int published = (int) port.publishedPort();
      List<Endpoint> tasks =
          activeBridges().stream()
              .map(bridge -> taskEndpoint(bridge, ipv6, (int) port.targetPort()))
              .toList();
      List<Endpoint> targets = new ArrayList<>(tasks);
      otherNode()
          .ifPresent(
              peer ->
                  targets.add(
                      new Endpoint(MeshAddresses.DEVICE, meshAddress(peer, ipv6), published)));
      for (Endpoint client : clients) {
        Endpoint to =
            new Endpoint(
                "",
                hostAddress(host.named(client.device()).orElseThrow(), ipv6).orElseThrow(),
                published);
        targets.forEach(
            target ->
                probes.add(
                    new FirewallProbe(
                        TrafficKind.MESH_FROM_CLIENT, protocol(port), client, to, target)));
      }
      if (otherNode().isPresent()) {
        Endpoint client =
            new Endpoint(MeshAddresses.DEVICE, FORWARDED_CLIENTS.get(ipv6 ? 1 : 0), 0);
        Endpoint to = new Endpoint("", meshAddress(self, ipv6), published);
        tasks.forEach(
            task ->
                probes.add(
                    new FirewallProbe(
                        TrafficKind.MESH_FROM_NODE, protocol(port), client, to, task)));
      }
    }
  }

  /** Takes each service's first port before any second, so that each service gets a probe. */
  private List<PortConfig> ports() {
    List<List<PortConfig>> services =
        state.services().values().stream()
            .map(
                service ->
                    service.ports().stream()
                        .filter(port -> port.publishedPort() > 0 && !protocol(port).equals("sctp"))
                        .limit(MAX_PORTS)
                        .toList())
            .filter(ports -> !ports.isEmpty())
            .sorted(Comparator.comparingLong(ports -> ports.getFirst().publishedPort()))
            .toList();
    return Stream.concat(
            services.stream().map(List::getFirst),
            services.stream().flatMap(ports -> ports.stream().skip(1)))
        .limit(MAX_PORTS)
        .toList();
  }

  private static String protocol(PortConfig port) {
    String given = Objects.requireNonNullElse(port.protocol(), "");
    return given.isEmpty() ? "tcp" : given.toLowerCase(Locale.ROOT);
  }

  private static String meshAddress(Peer node, boolean ipv6) {
    return ipv6 ? MeshAddresses.ipv6(node.number()) : MeshAddresses.ipv4(node.number());
  }

  private static Endpoint taskEndpoint(Device bridge, boolean ipv6, int port) {
    String address = nearbyAddress(bridge.firstAddress(false).orElseThrow(), 3);
    String subnet6 =
        bridge.name().equals(OverlayNames.MESH_BRIDGE)
            ? OverlayNames.MESH_SUBNET6
            : OverlayNames.GATEWAY_SUBNET6;
    return new Endpoint(
        bridge.name(), ipv6 ? OverlayNames.meshAddress6(subnet6, address) : address, port);
  }

  private void add(TrafficKind kind, String protocol, Endpoint from, Endpoint to) {
    probes.add(FirewallProbe.withoutDnat(kind, protocol, from, to));
  }
}
