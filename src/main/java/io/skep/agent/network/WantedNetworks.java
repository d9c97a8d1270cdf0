package io.skep.agent.network;

import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.PacketSizes;
import io.skep.agent.network.KernelReading.TablePlace;
import io.skep.agent.network.Mesh.PublishedPort;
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
 * @param tables the nftables tables, on the host and in containers
 * @param interfaces the settings to apply once in each container, by PID
 * @param mesh whether the node takes part in the routing mesh
 * @param names the host's addresses at which containers send DNS queries
 * @param bridged the PIDs of the containers in a bridge of the routing mesh
 * @param addresses the addresses of the node's running and starting containers, by network ID
 */
record WantedNetworks(
    Tunnel tunnel,
    List<VxlanDevice> devices,
    Map<TablePlace, Ruleset> tables,
    Map<Long, ContainerInterfaces> interfaces,
    boolean mesh,
    Set<String> names,
    Gateways gateways,
    Set<Long> bridged,
    Map<String, Set<String>> addresses) {

  static final WantedNetworks NONE =
      new WantedNetworks(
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
   * Computes the settings.
   *
   * @param local the source address of packets to other nodes; empty for any
   * @param names the rules that redirect each container's DNS queries, by PID
   * @param mayTake whether a port is not used by another program on this node
   */
  static WantedNetworks of(
      Endpoints endpoints,
      Peer self,
      String local,
      NodeLayout layout,
      List<NetworkedContainer> containers,
      Map<Long, List<String>> names,
      Predicate<PublishedPort> mayTake) {
    NetworkState state = endpoints.state();
    List<OverlayNetwork> networks = layout.networks();
    Gateways gateways = layout.gateways();
    List<VxlanDevice> devices = new ArrayList<>();
    String inTunnel = MeshAddresses.tunnel(self.number());
    PacketSizes sizes = state.sizes();
    for (OverlayNetwork network : networks) {
      String from = network.isEncrypted() ? inTunnel : local;
      devices.add(
          Overlays.device(
              state,
              self,
              from,
              network,
              sizes.inside(network),
              gateways.networks().contains(network)));
    }
    Map<TablePlace, Ruleset> tables = new LinkedHashMap<>();
    boolean published = !Mesh.ports(state).isEmpty();
    boolean meshEncrypted = Tunnel.hasMesh(state.networks().values());
    // Also needed without published ports: its table drops VXLAN packets from non-members.
    boolean mesh = published || !networks.isEmpty();
    if (mesh) {
      Map<String, NetworkedContainer> byTask = new HashMap<>();
      containers.forEach(each -> byTask.put(each.task().isEmpty() ? each.id() : each.task(), each));
      Mesh all = new Mesh(endpoints, self, byTask, mayTake);
      devices.add(all.device(meshEncrypted ? inTunnel : local));
      tables.put(new TablePlace(0, Mesh.TABLE), all.table(layout, state.port()));
    }
    VirtualIps virtualIps = new VirtualIps(endpoints);
    if (!gateways.networks().isEmpty()) {
      tables.put(new TablePlace(gateways.pid(), VirtualIps.TABLE), virtualIps.ofGateways(gateways));
    }
    Map<Long, ContainerInterfaces> interfaces = new HashMap<>();
    Set<Long> bridged = new HashSet<>();
    Map<String, Set<String>> addresses = new HashMap<>();
    BiConsumer<String, String> note =
        (network, own) -> addresses.computeIfAbsent(network, _ -> new TreeSet<>()).add(own);
    for (TaskEndpoint task : state.tasks().values()) {
      if (task.node().equals(self.id())) {
        task.addresses().forEach(note);
      }
    }
    for (NetworkedContainer container : containers) {
      container.addresses().forEach(note);
      if (container.addresses().containsKey(NetworkEngine.MESH)) {
        bridged.add(container.pid());
      }
      Set<String> joined = Overlays.of(container);
      List<String> rules = names.getOrDefault(container.pid(), List.of());
      TablePlace place = new TablePlace(container.pid(), VirtualIps.TABLE);
      if (!joined.isEmpty() || !rules.isEmpty()) {
        tables.put(place, virtualIps.ofContainer(joined, rules));
      }
      interfaces.put(
          container.pid(), ContainerInterfaces.of(container, state, sizes, layout.host()));
    }
    OptionalInt encrypted =
        state.networks().values().stream()
            .filter(network -> network.ingress() ? published : networks.contains(network))
            .filter(OverlayNetwork::isEncrypted)
            .mapToInt(network -> sizes.between(network) - PacketSizes.WIREGUARD)
            .max();
    Tunnel tunnel =
        encrypted.isPresent() && !self.tunnelKey().isEmpty()
            ? Tunnel.of(
                state.nodes().values(), self, state.port(), encrypted.getAsInt(), local.isEmpty())
            : Tunnel.NONE;
    return new WantedNetworks(
        tunnel,
        devices,
        tables,
        interfaces,
        mesh,
        layout.hostNameServers(),
        gateways,
        bridged,
        addresses);
  }

  Optional<VxlanDevice> meshDevice() {
    return devices.stream().filter(each -> each.name().equals(MeshAddresses.DEVICE)).findFirst();
  }

  /** Whether the settings differ at most in their containers, nftables tables and VXLAN entries. */
  boolean hasFrameOf(WantedNetworks other) {
    boolean same =
        mesh == other.mesh
            && names.equals(other.names)
            && tunnel.equals(other.tunnel)
            && devices.size() == other.devices.size();
    for (int i = 0; same && i < devices.size(); i++) {
      same = devices.get(i).hasFrameOf(other.devices.get(i));
    }
    return same;
  }
}
