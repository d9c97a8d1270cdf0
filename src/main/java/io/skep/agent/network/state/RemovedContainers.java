package io.skep.agent.network.state;

import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds this node's plain containers (those that are not tasks) that still have an overlay address
 * but no longer exist. A container gets its address before it is created, so one that was never
 * seen counts as removed only after a timeout.
 */
final class RemovedContainers {
  private static final long CREATE_TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

  private final String selfId;
  private final Map<String, Long> firstMissedNanos = new HashMap<>();
  private final Set<String> seen = new HashSet<>();

  RemovedContainers(String selfId) {
    this.selfId = selfId;
  }

  /** Returns this node's plain containers that have an address according to the managers. */
  List<TaskEndpoint> standaloneIn(NetworkState state) {
    return state.tasks().values().stream()
        .filter(task -> task.service().isEmpty() && task.node().equals(selfId))
        .toList();
  }

  /** Returns the containers that have an address but no longer exist on Docker Engine. */
  List<TaskEndpoint> findRemoved(
      List<TaskEndpoint> withAddress, Set<String> existing, long nowNanos) {
    List<TaskEndpoint> gone = new ArrayList<>();
    for (TaskEndpoint each : withAddress) {
      String container = each.container();
      if (existing.contains(container)) {
        seen.add(container);
      } else if (seen.contains(container)
          || nowNanos - firstMissedNanos.computeIfAbsent(container, key -> nowNanos)
              > CREATE_TIMEOUT_NANOS) {
        gone.add(each);
      }
    }
    Set<String> addressed = new HashSet<>();
    withAddress.forEach(each -> addressed.add(each.container()));
    seen.retainAll(addressed);
    firstMissedNanos.keySet().retainAll(addressed);
    return gone;
  }
}
