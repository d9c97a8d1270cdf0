package io.skep.agent.task;

import io.skep.agent.engine.ContainerRequest;
import io.skep.agent.engine.NetworkEngine;
import io.skep.model.TaskId;
import io.skep.protocol.AssignedTask;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the networks that this node's tasks use, so that unused ones can be removed. Not
 * thread-safe; used by the agent's actor only.
 */
final class NetworksInUse {
  private final Map<TaskId, Set<String>> byTask = new HashMap<>();

  /** Null forces a cleanup, as at startup: an earlier run may have left networks behind. */
  private @Nullable Set<String> lastInUse;

  /** Records the networks of a task, replacing those of its last assignment. */
  void put(AssignedTask task) {
    Set<String> ids = new HashSet<>();
    task.dependencies().networks().forEach(network -> ids.add(network.id()));
    Set<String> overlays = new HashSet<>();
    task.dependencies().overlays().forEach(overlay -> overlays.add(overlay.network().id()));
    if (!ContainerRequest.ingressPorts(task).isEmpty()) {
      overlays.add(NetworkEngine.MESH_NETWORK_ID);
    }
    // Only tasks that should run keep their overlays, because a drained node retains its stopped
    // tasks as history. The engine does not remove a network until its containers have stopped.
    if (task.desired().isWanted()) { // the task should run
      ids.addAll(overlays);
    }
    if (ids.isEmpty() && overlays.isEmpty()) {
      byTask.remove(task.id());
    } else {
      byTask.put(task.id(), ids);
    }
  }

  void remove(TaskId task) {
    if (byTask.remove(task) != null) {
      lastInUse = null; // Its container may have been the last in a network.
    }
  }

  /** Returns the networks to keep; empty if they have not changed since the last call. */
  Optional<Set<String>> inUseIfChanged() {
    Set<String> inUse = new HashSet<>();
    byTask.values().forEach(inUse::addAll);
    if (inUse.equals(lastInUse)) {
      return Optional.empty();
    }
    lastInUse = Set.copyOf(inUse);
    return Optional.of(lastInUse);
  }
}
