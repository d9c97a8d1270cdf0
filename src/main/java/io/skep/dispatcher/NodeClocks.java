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
 * Estimates the clock differences between nodes from their heartbeats; for the leader.
 *
 * <p>A heartbeat contains its sending time. Delays on the way can make a clock look behind, but
 * never ahead, so the highest reading of the last heartbeats counts. Delays also vary, while a
 * wrong clock is wrong steadily, so there is no estimate before several readings agree.
 * Thread-safe.
 */
public final class NodeClocks {
  /** Clocks that differ by more than this are reported to the operator. */
  private static final Duration LIMIT = Duration.ofSeconds(3);

  /** How many heartbeats are in one span; the estimate uses the present span and the one before. */
  private static final int SPAN = 8;

  /** How many readings have to agree for an estimate. */
  private static final int ENOUGH = 3;

  /** Readings agree if they differ by at most this many milliseconds. */
  private static final long SAME = 250;

  private final ConcurrentMap<NodeId, Reading> readings = new ConcurrentHashMap<>();

  /** Creates it with no readings. */
  public NodeClocks() {}

  /**
   * How far a clock is ahead, in milliseconds: the highest reading of the present span, and of the
   * span before.
   */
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

  /**
   * Adds the reading of one heartbeat.
   *
   * @param there when it was sent, by the node's clock
   * @param here when it arrived, by the clock of this manager
   */
  void heard(NodeId node, Instant there, Instant here) {
    long ahead = Duration.between(here, there).toMillis();
    readings.merge(node, Reading.NONE.with(ahead), (old, first) -> old.with(ahead));
  }

  /** Removes the readings of a node whose session has ended. */
  void forget(NodeId node) {
    readings.remove(node);
  }

  /** Removes all readings; for a manager that has lost the leadership. */
  public void clear() {
    readings.clear();
  }

  /**
   * Returns how far the clock of each node is ahead of the clock of this manager; negative if it is
   * behind.
   */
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
   * Returns the clocks that differ from the median by more than three seconds, and by how much they
   * are ahead of it. If there are two medians, the one closer to the clock of this manager counts.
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
