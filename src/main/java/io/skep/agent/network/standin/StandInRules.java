package io.skep.agent.network.standin;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.host.ContainerProcesses;
import io.skep.agent.network.datapath.ConnectionTargets;
import io.skep.agent.network.datapath.DesiredNetworks;
import io.skep.agent.network.datapath.NodeLayout;
import io.skep.agent.network.datapath.Overlays;
import io.skep.agent.network.datapath.RoutingMesh;
import io.skep.agent.network.datapath.RoutingMesh.PublishedPort;
import io.skep.agent.network.datapath.RulesSnapshot.TableRef;
import io.skep.agent.network.datapath.Ruleset;
import io.skep.agent.network.datapath.Shell;
import io.skep.agent.network.datapath.StaleConnections;
import io.skep.agent.network.state.Endpoints;
import io.skep.agent.network.state.NetworkState;
import io.skep.protocol.NetworkUpdate.Peer;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Stands in for the Skep daemon while it is down: removes failed tasks and nodes from this host's
 * published ports and virtual IPs. Changes only nftables, after a failure. Not thread-safe.
 */
final class StandInRules {
  private final StandInState saved;
  private final Map<Long, List<String>> dnsRules;
  private final StaleConnections stale = new StaleConnections();
  private NetworkState applied;

  /** Takes the state of the daemon's last rules, and each container's DNS redirects by PID. */
  StandInRules(StandInState saved, NetworkState state, Map<Long, List<String>> dnsRules) {
    this.saved = saved;
    this.dnsRules = dnsRules;
    this.applied = state;
  }

  /** Replaces the tables that differ in this state; throws if nft refuses the host's table. */
  void write(NetworkState state) throws IOException, InterruptedException {
    Peer self = state.nodes().get(saved.self());
    if (self == null || self.address().isEmpty()) {
      return;
    }
    // An encrypted network is usable only if this node has a WireGuard (tunnel) key.
    NodeLayout layout =
        NodeLayout.find(state, network -> !network.isEncrypted() || !self.tunnelKey().isEmpty());
    Endpoints before = new Endpoints(applied);
    Endpoints after = new Endpoints(state);
    Map<TableRef, Ruleset> appliedTables = tables(before, self, layout);
    Map<Long, Set<String>> namespaces = namespaces(layout);
    StringBuilder containerScript = new StringBuilder();
    for (Map.Entry<TableRef, Ruleset> each : tables(after, self, layout).entrySet()) {
      TableRef ref = each.getKey();
      if (each.getValue().equals(appliedTables.get(ref))) {
        continue;
      }
      String script = ref.loadCommand(each.getValue().replaceScript()) + "\n";
      if (ref.pid() == 0) { // the host's table
        String errors = Shell.run(script).errors();
        if (!errors.isEmpty()) {
          throw new IOException(errors);
        }
      } else if (namespaces.containsKey(ref.pid())) {
        containerScript.append(script);
      }
    }
    var _ = Shell.run(containerScript.toString()); // Errors are ignored: containers may exit.
    // Flushes the conntrack entries that lead to tasks and nodes which are gone.
    ConnectionTargets oldTargets = ConnectionTargets.NONE.next(before, saved.containers());
    oldTargets.next(after, saved.containers()).flushStale(oldTargets, namespaces, stale);
    applied = state;
  }

  private Map<TableRef, Ruleset> tables(Endpoints endpoints, Peer self, NodeLayout layout) {
    Set<PublishedPort> ports = RoutingMesh.publishedPorts(endpoints.state());
    return DesiredNetworks.of(
            endpoints,
            self,
            "",
            layout,
            saved.containers(),
            dnsRules,
            port -> ports.contains(port) && saved.canUsePort(port))
        .tables();
  }

  /** Returns the overlay networks by PID, skipping PIDs that other processes may have reused. */
  private Map<Long, Set<String>> namespaces(NodeLayout layout) {
    ContainerProcesses processes = new ContainerProcesses();
    Map<Long, Set<String>> namespaces = new HashMap<>();
    for (NetworkedContainer each : saved.containers()) {
      if (processes.find(each.id(), each.pid()).isPresent()) {
        namespaces.put(each.pid(), Overlays.networkIds(each));
      }
    }
    namespaces.put(layout.gateways().pid(), layout.gateways().ids());
    return namespaces;
  }
}
