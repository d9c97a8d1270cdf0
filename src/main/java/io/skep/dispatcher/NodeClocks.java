package io.skep.dispatcher;

import io.skep.model.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Estimates, on the leader, the clock offsets of nodes from their heartbeats.
 *
 * <p>A heartbeat contains its sending time. Network delays can make a clock look behind, but never
 * ahead, so the highest offset among recent heartbeats counts. Delays also vary, while a wrong
 * clock has a steady offset, so there is no estimate until several samples agree. Thread-safe.
 */
public final class NodeClocks {
  /** Clocks that differ by more than this are reported to the operator. */
  private static final Duration LIMIT = Duration.ofSeconds(3);

  /** Heartbeats per window; the estimate uses the current window and the previous one. */
  private static final int SPAN = 8;

  /** How many samples must agree for an estimate. */
  private static final int ENOUGH = 3;

  /** Samples agree if they differ by at most this much. */
  private static final long SAME = 250;

  private final ConcurrentMap<NodeId, Reading> readings = new ConcurrentHashMap<>();

  public NodeClocks() {}

  /** A clock's highest offset in milliseconds, in the current and the previous window. */
  private record Reading(long best, long before, int heard, int agreed) {
    static final Reading NONE = new Reading(Long.MIN_VALUE, Long.MIN_VALUE, 0, 0);

    Reading with(long ahead) {
      long known = Math.max(best, before);
      int agreeing = ahead - SAME > known ? 1 : agreed + (ahead + SAME < known ? 0 : 1);
      return heard % SPAN == 0
          ? new Reading(ahead, best, heard + 1, agreeing)
          : new Reading(Math.max(best, ahead), before, heard + 1, agreeing);
    }

    Duration ahead() {
      return Duration.ofMillis(Math.max(best, before));
    }
  }

  /** Adds one sample: {@code sentAt} is by the node's clock, {@code receivedAt} by ours. */
  void heard(NodeId node, Instant there, Instant here) {
    long ahead = Duration.between(here, there).toMillis();
    readings.merge(node, Reading.NONE.with(ahead), (old, first) -> old.with(ahead));
  }

  void forget(NodeId node) {
    readings.remove(node);
  }

  public void clear() {
    readings.clear();
  }

  /** Returns how far each node's clock is ahead of this manager's; negative if it is behind. */
  public Map<NodeId, Duration> ahead() {
    Map<NodeId, Duration> ahead = new HashMap<>();
    readings.forEach(
        (node, reading) -> {
          if (reading.agreed() >= ENOUGH) {
            ahead.put(node, reading.ahead());
          }
        });
    return ahead;
  }

  /**
   * Returns the clocks that differ from the median by more than three seconds, and how far they are
   * ahead of it. Of two medians, the one closer to this manager's clock counts.
   */
  public Map<NodeId, Duration> apart() {
    Map<NodeId, Duration> ahead = ahead();
    Duration right = median(ahead.values().stream().sorted().toList());
    Map<NodeId, Duration> apart = new HashMap<>();
    ahead.forEach(
        (node, by) -> {
          Duration off = by.minus(right);
          if (off.abs().compareTo(LIMIT) > 0) {
            apart.put(node, off);
          }
        });
    return apart;
  }

  private static Duration median(List<Duration> sorted) {
    if (sorted.isEmpty()) {
      return Duration.ZERO;
    }
    Duration low = sorted.get((sorted.size() - 1) / 2);
    Duration high = sorted.get(sorted.size() / 2);
    return low.abs().compareTo(high.abs()) <= 0 ? low : high;
  }
}
