package io.skep.agent.network;

import io.skep.agent.ContainerProcesses;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.network.KernelReading.TablePlace;
import io.skep.agent.network.Mesh.PublishedPort;
import io.skep.protocol.NetworkUpdate.Peer;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Removes failed tasks and nodes from this host's published ports and virtual IPs while the daemon
 * is down. Changes only nftables tables, and only after a failure. Not thread-safe.
 */
final class StandInRules {
  private final StandInState left;
  private final Map<Long, List<String>> names;
  private final StaleConnections stale = new StaleConnections();
  private NetworkState written;

  /**
   * Starts from the rules that the daemon left.
   *
   * @param state the state that those rules reflect
   * @param names the rules that redirect each container's DNS queries, by PID
   */
  StandInRules(StandInState left, NetworkState state, Map<Long, List<String>> names) {
    this.left = left;
    this.names = names;
    this.written = state;
  }

  /**
   * Replaces the tables that differ in this state.
   *
   * @throws IOException with the error of {@code nft} if the host's table could not be written
   */
  void write(NetworkState state) throws IOException, InterruptedException {
    Peer self = state.nodes().get(left.self());
    if (self == null || self.address().isEmpty()) {
      return;
    }
    NodeLayout layout =
        NodeLayout.find(state, network -> !network.isEncrypted() || !self.tunnelKey().isEmpty());
    Endpoints before = new Endpoints(written);
    Endpoints after = new Endpoints(state);
    Map<TablePlace, Ruleset> old = tables(before, self, layout);
    Map<Long, Set<String>> namespaces = namespaces(layout);
    StringBuilder inside = new StringBuilder();
    for (Map.Entry<TablePlace, Ruleset> each : tables(after, self, layout).entrySet()) {
      TablePlace place = each.getKey();
      if (each.getValue().equals(old.get(place))) {
        continue;
      }
      String script = place.write(each.getValue().whole()) + "\n";
      if (place.pid() == 0) {
        String errors = Shell.run(script).errors();
        if (!errors.isEmpty()) {
          throw new IOException(errors);
        }
      } else if (namespaces.containsKey(place.pid())) {
        inside.append(script);
      }
    }
    var _ = Shell.run(inside.toString()); // Errors are ignored: containers may exit.
    Connections earlier = Connections.NONE.next(before, left.containers());
    earlier.next(after, left.containers()).forgetSince(earlier, namespaces, stale);
    written = state;
  }

  private Map<TablePlace, Ruleset> tables(Endpoints endpoints, Peer self, NodeLayout layout) {
    Set<PublishedPort> ports = Mesh.ports(endpoints.state());
    return WantedNetworks.of(
            endpoints,
            self,
            "",
            layout,
            left.containers(),
            names,
            port -> ports.contains(port) && left.mayTake(port))
        .tables();
  }

  /** Returns the overlay networks by PID, skipping PIDs that other processes may have reused. */
  private Map<Long, Set<String>> namespaces(NodeLayout layout) {
    ContainerProcesses processes = new ContainerProcesses();
    Map<Long, Set<String>> namespaces = new HashMap<>();
    for (NetworkedContainer each : left.containers()) {
      if (processes.find(each.id(), each.pid()).isPresent()) {
        namespaces.put(each.pid(), Overlays.of(each));
      }
    }
    namespaces.put(layout.gateways().pid(), layout.gateways().ids());
    return namespaces;
  }
}
