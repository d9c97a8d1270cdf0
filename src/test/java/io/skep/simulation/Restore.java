package io.skep.simulation;

import io.skep.backup.AppendedByRestore;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeDescription;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * A restore of a simulated swarm from a backup. The managers are lost with all that happened after
 * the backup, and a new one takes their place some time later.
 *
 * @param after the last event of the backup
 * @param separated the nodes that do not obey the new manager
 */
record Restore(long after, Set<NodeId> separated) {
  /** Backs the swarm up, loses its managers, and restores it with or without its workers. */
  static Restore of(SimulatedSwarm swarm, NodeDescription host) {
    Chance chance = swarm.chance();
    SwarmView backup = swarm.view();
    boolean takeOver = chance.half();
    swarm.loseManagers(Duration.ofSeconds(chance.any(5, 20, 150)));
    Set<NodeId> separated = new HashSet<>();
    backup
        .nodes()
        .forEach(
            (id, node) -> {
              if (!takeOver || "manager".equals(node.value().spec().role())) {
                separated.add(id);
              }
            });
    swarm.nodes().stream()
        .filter(node -> separated.contains(node.id()))
        .forEach(SimulatedNode::expelled);
    NodeId manager = new NodeId(swarm.newId());
    AppendedByRestore.to(backup, manager, takeOver, swarm.user("skep restore"))
        .forEach(swarm.log()::append);
    swarm.resume(manager, host);
    return new Restore(backup.index(), separated);
  }
}
