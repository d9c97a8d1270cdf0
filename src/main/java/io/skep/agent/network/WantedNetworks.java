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
 * @param tunnel the encrypted way to other nodes
 * @param devices the VXLAN devices
 * @param tables the tables of nftables
 * @param interfaces what to set once in each container, by its first process
 * @param mesh whether the node takes part in the routing mesh
 * @param names the addresses of the host at which containers ask for names
 * @param bridged the first process of each container in a bridge of the routing mesh
 * @param addresses those of the containers that this node has or is about to start, by network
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

  /** Nothing, as outside of a swarm. */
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
   * Computes them.
   *
   * @param local the address from which this host sends to other nodes; empty for any
   * @param names the rules for the questions of each container, by its first process
   * @param mayTake whether no other program on this node uses a port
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
    // Its table also drops packets for overlay networks from hosts outside the swarm.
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

  /** The device of the routing mesh, if the node takes part in it. */
  Optional<VxlanDevice> meshDevice() {
    return devices.stream().filter(each -> each.name().equals(MeshAddresses.DEVICE)).findFirst();
  }

  /** Whether others differ only in the content of tables, and in which containers there are. */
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
