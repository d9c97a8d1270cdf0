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
final class RecentFalls {
  private static final int MOST = 16;

  private final FailureDetectorSettings settings;
  private final Map<NodeId, Deque<Long>> falls = new HashMap<>();

  RecentFalls(FailureDetectorSettings settings) {
    this.settings = settings;
  }

  void add(NodeId node, long now) {
    Deque<Long> times = falls.computeIfAbsent(node, key -> new ArrayDeque<>());
    times.addLast(now);
    if (times.size() > MOST) {
      times.removeFirst();
    }
  }

  int count(NodeId node, long now) {
    Deque<Long> times = falls.get(node);
    if (times == null) {
      return 0;
    }
    long oldest = now - settings.flapWindow().toNanos();
    times.removeIf(time -> time < oldest);
    if (times.isEmpty()) {
      falls.remove(node);
    }
    return times.size();
  }

  /** Returns how long a node must stay healthy after this many failures (two or more). */
  Duration hold(int times) {
    Duration wait = settings.holdFirst().multipliedBy(1L << Math.min(times - 2, MOST));
    return wait.compareTo(settings.holdMost()) < 0 ? wait : settings.holdMost();
  }
}
