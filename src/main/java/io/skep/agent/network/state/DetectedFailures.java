package io.skep.agent.network.state;

import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import java.util.Set;
import org.pcollections.PMap;

/**
 * The failures that a node has detected on its own since the leader's last update: the IDs of tasks
 * whose containers have ended, and of nodes whose hosts are dead or have lost their overlays.
 */
public record DetectedFailures(Set<String> tasks, Set<String> nodes) {
  public static final DetectedFailures NONE = new DetectedFailures(Set.of(), Set.of());

  public DetectedFailures {
    tasks = Set.copyOf(tasks);
    nodes = Set.copyOf(nodes);
  }

  /** Returns the state with these tasks marked as not ready, and these nodes as unresponsive. */
  public NetworkState applyTo(NetworkState state) {
    if (equals(NONE)) {
      return state;
    }
    PMap<String, TaskEndpoint> allTasks = state.tasks();
    for (String id : tasks) {
      TaskEndpoint task = allTasks.get(id);
      if (task != null) {
        allTasks =
            allTasks.plus(
                id,
                new TaskEndpoint(
                    id,
                    task.name(),
                    task.aliases(),
                    task.service(),
                    task.node(),
                    task.addresses(),
                    false));
      }
    }
    PMap<String, Peer> allNodes = state.nodes();
    for (String id : nodes) {
      Peer node = allNodes.get(id);
      if (node != null) {
        allNodes =
            allNodes.plus(
                id,
                new Peer(
                    id,
                    node.name(),
                    node.address(),
                    node.number(),
                    node.down(),
                    node.tunnelKey(),
                    true,
                    node.mtu()));
      }
    }
    return new NetworkState(
        state.version(), state.port(), allNodes, state.networks(), state.services(), allTasks);
  }
}
