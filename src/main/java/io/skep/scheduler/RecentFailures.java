package io.skep.scheduler;

import io.skep.model.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts recent task failures per node and service revision, so that the scheduler can avoid a node
 * on which a service keeps failing. Mutable.
 */
final class RecentFailures {
  /** A node is avoided only after this many failures. */
  static final int MIN_FAILURES = 5;

  static final Duration FAILURE_WINDOW = Duration.ofMinutes(5);

  private record Key(NodeId node, TaskGroup.Key group) {}

  private final Map<Key, Deque<Instant>> times = new HashMap<>();

  void add(NodeId node, TaskGroup.Key group, Instant time) {
    Deque<Instant> all = times.computeIfAbsent(new Key(node, group), p -> new ArrayDeque<>());
    all.addLast(time);
    while (all.peekFirst() != null && isOld(all.getFirst(), time)) {
      all.removeFirst();
    }
  }

  private static boolean isOld(Instant time, Instant now) {
    return time.isBefore(now.minus(FAILURE_WINDOW));
  }

  /** Returns the number of failures, or 0 if there are fewer than {@link #MIN_FAILURES}. */
  int penalty(NodeId node, TaskGroup.Key group, Instant now) {
    if (times.isEmpty()) {
      return 0;
    }
    Deque<Instant> all = times.get(new Key(node, group));
    if (all == null) {
      return 0;
    }
    int count = (int) all.stream().filter(time -> !isOld(time, now)).count();
    return count < MIN_FAILURES ? 0 : count;
  }

  void forget(NodeId node) {
    times.keySet().removeIf(key -> key.node().equals(node));
  }

  void shiftTimes(Duration clockJump) {
    times.replaceAll(
        (_, all) -> new ArrayDeque<>(all.stream().map(time -> time.plus(clockJump)).toList()));
  }
}
