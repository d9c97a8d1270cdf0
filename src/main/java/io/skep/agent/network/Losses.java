package io.skep.agent.network;

import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import java.util.Set;
import org.pcollections.PMap;

/**
 * What a node has found out by itself since the last news of a leader.
 *
 * @param tasks those whose containers have ended
 * @param nodes those whose hosts are dead, or have lost their networks
 */
record Losses(Set<String> tasks, Set<String> nodes) {
  static final Losses NONE = new Losses(Set.of(), Set.of());

  Losses {
    tasks = Set.copyOf(tasks);
    nodes = Set.copyOf(nodes);
  }

  /** Returns the state that a leader would send: the tasks not ready, and the nodes silent. */
  NetworkState applyTo(NetworkState state) {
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
