package io.skep.dispatcher;

import io.skep.model.NodeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts each node's recent failures, and derives an exponential backoff for flapping nodes. Times
 * are nanoseconds of a monotonic clock.
 */
final class FlapHistory {
  private static final int MAX_FAILURES = 16;

  private final FailureDetectorSettings settings;
  private final Map<NodeId, Deque<Long>> failures = new HashMap<>();

  FlapHistory(FailureDetectorSettings settings) {
    this.settings = settings;
  }

  void add(NodeId node, long now) {
    Deque<Long> times = failures.computeIfAbsent(node, key -> new ArrayDeque<>());
    times.addLast(now);
    if (times.size() > MAX_FAILURES) {
      times.removeFirst();
    }
  }

  int count(NodeId node, long now) {
    Deque<Long> times = failures.get(node);
    if (times == null) {
      return 0;
    }
    long oldest = now - settings.flapWindow().toNanos();
    times.removeIf(time -> time < oldest);
    if (times.isEmpty()) {
      failures.remove(node);
    }
    return times.size();
  }

  /** Returns how long a node must stay healthy after this many failures (two or more). */
  Duration backoff(int failureCount) {
    Duration wait =
        settings.initialHold().multipliedBy(1L << Math.min(failureCount - 2, MAX_FAILURES));
    return wait.compareTo(settings.maxHold()) < 0 ? wait : settings.maxHold();
  }
}
