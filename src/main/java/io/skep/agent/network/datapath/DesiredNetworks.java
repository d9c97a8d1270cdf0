package io.skep.agent.network.datapath;

import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.PacketSizes;
import io.skep.agent.network.datapath.RoutingMesh.PublishedPort;
import io.skep.agent.network.datapath.RulesSnapshot.TableRef;
import io.skep.agent.network.state.Endpoints;
import io.skep.agent.network.state.NetworkState;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The network settings that this node's kernel should have.
 *
 * @param tunnel the WireGuard tunnel for encrypted networks
 * @param tables the nftables tables, by the PID of their network namespace (0 for the host)
 * @param interfaces the settings to apply once in each container, by PID
 * @param mesh whether the node takes part in the routing mesh
 * @param dnsAddresses the host's addresses to which containers send DNS queries
 * @param gateways the networks whose gateway address is in a separate network namespace
 * @param bridgedPids the PIDs of the containers in a bridge of the routing mesh
 * @param addresses the addresses of the node's running and starting containers, by network ID
 */
public record DesiredNetworks(
    Tunnel tunnel,
    List<VxlanDevice> devices,
    Map<TableRef, Ruleset> tables,
    Map<Long, ContainerInterfaces> interfaces,
    boolean mesh,
    Set<String> dnsAddresses,
    Gateways gateways,
    Set<Long> bridgedPids,
    Map<String, Set<String>> addresses) {

  public static final DesiredNetworks NONE =
      new DesiredNetworks(
          Tunnel.NONE,
          List.of(),
          Map.of(),
          Map.of(),
          false,
          Set.of(),
          Gateways.NONE,
          Set.of(),
          Map.of());

  /**
   * Computes the settings of node {@code self} for the overlay networks in its {@code layout}.
   *
   * @param sourceAddress the source address of packets to other nodes; empty for any
   * @param dnsRules the rules that redirect each container's DNS queries, by PID
   * @param isPortFree whether a port is not used by another program on this node
   */
  public static DesiredNetworks of(
      Endpoints endpoints,
      Peer self,
      String sourceAddress,
      NodeLayout layout,
      List<NetworkedContainer> containers,
      Map<Long, List<String>> dnsRules,
      Predicate<PublishedPort> isPortFree) {
    NetworkState state = endpoints.state();
    List<OverlayNetwork> networks = layout.networks();
    Gateways gateways = layout.gateways();
    List<VxlanDevice> devices = new ArrayList<>();
    String tunnelAddress = MeshAddresses.tunnelAddress(self.number());
    PacketSizes sizes = state.packetSizes();
    for (OverlayNetwork network : networks) {
      String from = network.isEncrypted() ? tunnelAddress : sourceAddress;
      devices.add(
          Overlays.device(
              state,
              self,
              from,
              network,
              sizes.containerMtu(network),
              gateways.networks().contains(network)));
    }
    Map<TableRef, Ruleset> tables = new LinkedHashMap<>();
    boolean hasPublishedPorts = !RoutingMesh.publishedPorts(state).isEmpty();
    boolean meshEncrypted = Tunnel.carriesMesh(state.networks().values());
    // The mesh is needed even without published ports: its rules drop outsiders' VXLAN packets.
    boolean mesh = hasPublishedPorts || !networks.isEmpty();
    if (mesh) {
      Map<String, NetworkedContainer> byTask = new HashMap<>();
      containers.forEach(each -> byTask.put(each.task().isEmpty() ? each.id() : each.task(), each));
      RoutingMesh routingMesh = new RoutingMesh(endpoints, self, byTask, isPortFree);
      devices.add(routingMesh.device(meshEncrypted ? tunnelAddress : sourceAddress));
      tables.put(new TableRef(0, RoutingMesh.TABLE), routingMesh.table(layout, state.port()));
    }
    VirtualIps virtualIps = new VirtualIps(endpoints);
    if (!gateways.networks().isEmpty()) {
      tables.put(new TableRef(gateways.pid(), VirtualIps.TABLE), virtualIps.gatewayTable(gateways));
    }
    Map<Long, ContainerInterfaces> interfaces = new HashMap<>();
    Set<Long> bridgedPids = new HashSet<>();
    Map<String, Set<String>> addresses = new HashMap<>();
    BiConsumer<String, String> addAddress =
        (network, address) -> addresses.computeIfAbsent(network, _ -> new TreeSet<>()).add(address);
    for (TaskEndpoint task : state.tasks().values()) {
      if (task.node().equals(self.id())) {
        task.addresses().forEach(addAddress);
      }
    }
    for (NetworkedContainer container : containers) {
      container.addresses().forEach(addAddress);
      if (container.addresses().containsKey(NetworkEngine.MESH_NETWORK_ID)) {
        bridgedPids.add(container.pid());
      }
      Set<String> joined = Overlays.networkIds(container);
      List<String> rules = dnsRules.getOrDefault(container.pid(), List.of());
      TableRef tableRef = new TableRef(container.pid(), VirtualIps.TABLE);
      if (!joined.isEmpty() || !rules.isEmpty()) {
        tables.put(tableRef, virtualIps.containerTable(joined, rules));
      }
      interfaces.put(
          container.pid(), ContainerInterfaces.of(container, state, sizes, layout.host()));
    }
    OptionalInt tunnelMtu = // empty if this node uses no encrypted network
        state.networks().values().stream()
            .filter(network -> network.ingress() ? hasPublishedPorts : networks.contains(network))
            .filter(OverlayNetwork::isEncrypted)
            .mapToInt(network -> sizes.underlayMtu(network) - PacketSizes.WIREGUARD_OVERHEAD)
            .max();
    Tunnel tunnel =
        tunnelMtu.isPresent() && !self.tunnelKey().isEmpty()
            ? Tunnel.of(
                state.nodes().values(),
                self,
                state.port(),
                tunnelMtu.getAsInt(),
                sourceAddress.isEmpty())
            : Tunnel.NONE;
    return new DesiredNetworks(
        tunnel,
        devices,
        tables,
        interfaces,
        mesh,
        layout.hostNameServers(),
        gateways,
        bridgedPids,
        addresses);
  }

  Optional<VxlanDevice> meshDevice() {
    return devices.stream().filter(each -> each.name().equals(MeshAddresses.DEVICE)).findFirst();
  }

  /** Whether the settings differ at most in containers, nftables tables and VXLAN table entries. */
  boolean hasSameStructure(DesiredNetworks other) {
    boolean same =
        mesh == other.mesh
            && dnsAddresses.equals(other.dnsAddresses)
            && tunnel.equals(other.tunnel)
            && devices.size() == other.devices.size();
    for (int i = 0; same && i < devices.size(); i++) {
      same = devices.get(i).equalsIgnoringEntries(other.devices.get(i));
    }
    return same;
  }
}
