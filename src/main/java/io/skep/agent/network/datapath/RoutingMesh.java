package io.skep.agent.network.datapath;

import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.engine.PacketSizes;
import io.skep.agent.netlink.Address;
import io.skep.agent.network.datapath.MeshDnatRules.Destinations;
import io.skep.agent.network.state.Endpoints;
import io.skep.agent.network.state.NetworkState;
import io.skep.model.address.PublishScope;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.model.spec.PortConfig;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Computes the device and nftables table of the routing mesh, in which any node accepts connections
 * to published ports and forwards them to the service's tasks. Tasks see the client's real address:
 * their node stores the forwarding node in the connection's mark, and returns replies there. A
 * node's mesh addresses derive from its {@code number}. The tunnel is WireGuard, for encryption.
 */
public final class RoutingMesh {
  public static final String TABLE = "inet skep";

  private final Endpoints endpoints;
  private final Peer self;
  private final Map<String, NetworkedContainer> local; // by task ID, else container ID
  private final Predicate<PublishedPort> isPortFree; // not used by another program here
  private final boolean encrypted;
  private final MeshPorts ports;

  /** A published port; {@code scope} holds the host addresses on which it is open. */
  public record PublishedPort(String protocol, long number, PublishScope scope) {
    public static final long DNS_PORT = 53;

    private static final InetAddress SYSTEMD_RESOLVED = InetAddress.ofLiteral("127.0.0.53");
    private static final PublishScope LOCALHOST = new PublishScope(List.of("127.0.0.1/32"));

    public static PublishedPort of(PortConfig port) {
      String protocol = Objects.requireNonNullElse(port.protocol(), "tcp").toLowerCase(Locale.ROOT);
      return new PublishedPort(protocol, port.publishedPort(), PublishScope.ANY);
    }

    /**
     * Whether this is port 53 and would capture queries to the host's own resolver, such as
     * systemd-resolved. The only loopback address that such a port gets is 127.0.0.1, if it is
     * free.
     */
    public boolean overlapsHostResolver() {
      return number == DNS_PORT && scope.contains(SYSTEMD_RESOLVED);
    }

    public PublishedPort atLocalhost() {
      return new PublishedPort(protocol, number, LOCALHOST);
    }
  }

  public RoutingMesh(
      Endpoints endpoints,
      Peer self,
      Map<String, NetworkedContainer> local,
      Predicate<PublishedPort> isPortFree) {
    this.endpoints = endpoints;
    this.self = self;
    this.local = local;
    this.isPortFree = isPortFree;
    this.encrypted = Tunnel.carriesMesh(endpoints.state().networks().values());
    this.ports = MeshPorts.of(endpoints.state());
  }

  public static Set<PublishedPort> publishedPorts(NetworkState state) {
    return MeshPorts.of(state).all();
  }

  /** Returns the VXLAN device that connects the nodes. An empty source address means any. */
  public VxlanDevice device(String sourceAddress) {
    Map<String, String> remotes = new TreeMap<>();
    Map<String, String> neighbours = new TreeMap<>();
    Set<Address> addresses = new HashSet<>();
    addresses.add(Address.of(MeshAddresses.ipv4(self.number())));
    boolean ipv6 = needsIpv6();
    boolean hasPorts = !ports.all().isEmpty();
    if (ipv6) {
      addresses.add(Address.of(MeshAddresses.ipv6(self.number()) + "/64"));
    }
    for (Peer peer : reachablePeers()) {
      String mac = MeshAddresses.mac(peer.number());
      remotes.put(mac, Tunnel.underlayAddress(peer, encrypted));
      // Only if ports are published: each neighbour entry costs a rule, which slows all routing.
      if (hasPorts) {
        neighbours.put(MeshAddresses.ipv4(peer.number()), mac);
      }
      if (hasPorts && ipv6) {
        neighbours.put(MeshAddresses.ipv6(peer.number()), mac);
      }
    }
    return new VxlanDevice(
        MeshAddresses.DEVICE,
        MeshAddresses.VNI,
        sourceAddress,
        mtu(endpoints.state()),
        "",
        MeshAddresses.mac(self.number()),
        addresses,
        remotes,
        neighbours);
  }

  private boolean needsIpv6() { // whether the host must forward IPv6
    return OverlayNames.hasIpv6()
        && (!ports.all().isEmpty()
            || local.values().stream()
                .flatMap(container -> container.addresses().keySet().stream())
                .map(endpoints.state().networks()::get)
                .anyMatch(
                    network ->
                        network != null
                            && !network.pools().stream().allMatch(IpamPool::hasIpv4Subnet)));
  }

  public static int mtu(NetworkState state) {
    PacketSizes sizes = state.packetSizes();
    return state.networks().values().stream()
        .filter(OverlayNetwork::ingress)
        .mapToInt(sizes::containerMtu)
        .findFirst()
        .orElse(sizes.underlayMtu() - sizes.vxlanOverhead());
  }

  private List<Peer> reachablePeers() {
    return endpoints.state().nodes().values().stream()
        .filter(peer -> !peer.id().equals(self.id()))
        .filter(peer -> !Tunnel.underlayAddress(peer, encrypted).isEmpty())
        .toList();
  }

  /** Returns the host's nftables table; {@code layout} has the overlay networks on this node. */
  public Ruleset table(NodeLayout layout, int vxlanPort) {
    Ruleset.Builder table = new Ruleset.Builder();
    for (Peer peer : endpoints.state().nodes().values()) {
      if (!peer.address().isEmpty()) {
        String suffix = peer.address().contains(":") ? "6" : "";
        String meshAddress =
            suffix.isEmpty()
                ? MeshAddresses.ipv4(peer.number())
                : MeshAddresses.ipv6(peer.number());
        table.element("nodes" + suffix, peer.address());
        table.element("self" + suffix, peer.address() + " . " + meshAddress);
      }
    }
    for (Peer peer : reachablePeers()) {
      String mac = MeshAddresses.mac(peer.number());
      table.element("peers", mac, MeshAddresses.mark(peer.number())); // MAC to connection mark
      table.element("zones", mac, String.valueOf(peer.number())); // MAC to conntrack zone
    }
    addVxlanFilter(table, layout.networks());
    table.chain("names");
    // The chain "names" exempts DNS queries to a gateway from the published ports.
    for (OverlayNetwork network : layout.networks()) {
      String bridge = '"' + OverlayNames.bridgeDevice(network.vxlan()) + '"';
      if (layout.gateways().networks().contains(network)) { // its gateway is not on the host
        table.element("overlays", bridge);
      } else {
        // Where the host has the gateway's address, containers may send DNS queries there.
        table.rule(
            "names",
            "iifname " + bridge + " ip daddr " + OverlayNames.gateway(network) + " accept");
      }
    }
    table.chain("patience");
    // Chain "patience" lengthens conntrack timeouts, and "transit" limits IPv6 forwarding.
    HalfClosedTimeout.rules().forEach(rule -> table.rule("patience", rule));
    table.chain("transit");
    MeshIpv6.transitRules(needsIpv6()).forEach(rule -> table.rule("transit", rule));
    publish(new MeshDnatRules(table, isPortFree));
    boolean usesTunnel =
        encrypted || layout.networks().stream().anyMatch(OverlayNetwork::isEncrypted);
    Ruleset built =
        table.build(
            TABLE,
            MeshBaseChains.SETS_AND_MAPS + HalfClosedTimeout.declaration(),
            MeshBaseChains.chains(
                vxlanPort,
                !ports.all().isEmpty(),
                !layout.hostNameServers().isEmpty(),
                usesTunnel ? MeshAddresses.tunnelAddress(self.number()) : "",
                mtu(endpoints.state())));
    SortedMap<String, Map<String, String>> elements = new TreeMap<>(built.elements());
    ports.targets().forEach((protocol, map) -> elements.put("targets_" + protocol, map));
    return new Ruleset(TABLE, built.declarations(), built.baseChains(), built.chains(), elements);
  }

  /**
   * Adds the chain "strangers", which drops VXLAN packets that are not from a node, or are
   * unencrypted in an encrypted network.
   */
  private void addVxlanFilter(Ruleset.Builder table, List<OverlayNetwork> overlays) {
    Map<Long, Boolean> encryption = new TreeMap<>(Map.of(MeshAddresses.VNI, encrypted));
    overlays.forEach(network -> encryption.put(network.vxlan(), network.isEncrypted()));
    List<String> rules =
        new ArrayList<>(List.of("ip saddr @nodes accept", "ip6 saddr @nodes6 accept"));
    // The VXLAN network identifier is 12 bytes after the start of the UDP header.
    encryption.forEach(
        (vxlan, isEncrypted) ->
            rules.add(isEncrypted ? 0 : rules.size(), "@th,96,24 " + vxlan + " drop"));
    if (encryption.containsValue(true)) {
      rules.addFirst("iifname \"" + Tunnel.DEVICE + "\" accept");
    }
    rules.forEach(rule -> table.rule("strangers", rule));
  }

  private void publish(MeshDnatRules rules) {
    Map<String, List<NetworkedContainer>> running = new HashMap<>();
    for (NetworkedContainer container : new TreeMap<>(local).values()) {
      TaskEndpoint task = endpoints.state().tasks().get(container.task());
      if (task != null) {
        running.computeIfAbsent(task.service(), service -> new ArrayList<>()).add(container);
      }
    }
    List<Boolean> ipv6Flags = OverlayNames.hasIpv6() ? List.of(false, true) : List.of(false);
    ports
        .groups()
        .forEach(
            (id, groups) -> {
              List<NetworkedContainer> localTasks = running.getOrDefault(id, List.of());
              List<Destinations> to =
                  ipv6Flags.stream().map(ipv6 -> destinations(id, localTasks, ipv6)).toList();
              boolean masquerade = Objects.requireNonNull(ports.services().get(id)).masquerade();
              groups.forEach(group -> rules.publish(group, to, masquerade));
            });
  }

  /** Returns where a service's connections go; {@code running} includes unready local tasks. */
  private Destinations destinations(
      String service, List<NetworkedContainer> running, boolean ipv6) {
    List<NetworkedContainer> ready = new ArrayList<>();
    List<String> remoteNodes = new ArrayList<>();
    for (TaskEndpoint task : endpoints.readyTasks(service)) {
      NetworkedContainer container = local.get(task.id());
      if (container != null) {
        ready.add(container);
      } else if (!task.node().equals(self.id())) {
        Peer peer = endpoints.state().nodes().get(task.node());
        if (peer != null && !Tunnel.underlayAddress(peer, encrypted).isEmpty()) {
          int node = peer.number();
          remoteNodes.add(ipv6 ? MeshAddresses.ipv6(node) : MeshAddresses.ipv4(node));
        }
      }
    }
    return new Destinations(ipv6, addresses(ready, ipv6), remoteNodes, addresses(running, ipv6));
  }

  private static List<String> addresses(List<NetworkedContainer> containers, boolean ipv6) {
    return containers.stream()
        .map(container -> ipv6 ? container.addresses6() : container.addresses())
        .flatMap(addresses -> Stream.ofNullable(addresses.get(NetworkEngine.MESH_NETWORK_ID)))
        .toList();
  }
}
