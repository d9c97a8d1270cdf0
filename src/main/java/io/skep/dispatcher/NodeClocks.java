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
  private static final Duration MAX_SKEW = Duration.ofSeconds(3);

  /** Heartbeats per window; the estimate uses the current window and the previous one. */
  private static final int WINDOW_SIZE = 8;

  private static final int MIN_AGREEING_SAMPLES = 3;

  /** Samples agree if they differ by at most this much. */
  private static final long TOLERANCE_MILLIS = 250;

  private final ConcurrentMap<NodeId, Estimate> estimates = new ConcurrentHashMap<>();

  public NodeClocks() {}

  /** A clock's highest offset in milliseconds, in the current and the previous window. */
  private record Estimate(long currentMax, long previousMax, int samples, int agreeingSamples) {
    static final Estimate NONE = new Estimate(Long.MIN_VALUE, Long.MIN_VALUE, 0, 0);

    Estimate withSample(long offsetMillis) {
      // A much higher sample restarts the count of agreeing samples; a much lower one is skipped.
      long known = Math.max(currentMax, previousMax);
      int agreeing =
          offsetMillis - TOLERANCE_MILLIS > known
              ? 1
              : agreeingSamples + (offsetMillis + TOLERANCE_MILLIS < known ? 0 : 1);
      return samples % WINDOW_SIZE == 0
          ? new Estimate(offsetMillis, currentMax, samples + 1, agreeing)
          : new Estimate(Math.max(currentMax, offsetMillis), previousMax, samples + 1, agreeing);
    }

    Duration offset() {
      return Duration.ofMillis(Math.max(currentMax, previousMax));
    }
  }

  /** Adds one sample: {@code sentAt} is by the node's clock, {@code receivedAt} by ours. */
  void addSample(NodeId node, Instant sentAt, Instant receivedAt) {
    long ahead = Duration.between(receivedAt, sentAt).toMillis();
    estimates.merge(node, Estimate.NONE.withSample(ahead), (old, first) -> old.withSample(ahead));
  }

  void forget(NodeId node) {
    estimates.remove(node);
  }

  public void clear() {
    estimates.clear();
  }

  /** Returns how far each node's clock is ahead of this manager's; negative if it is behind. */
  public Map<NodeId, Duration> offsets() {
    Map<NodeId, Duration> ahead = new HashMap<>();
    estimates.forEach(
        (node, estimate) -> {
          if (estimate.agreeingSamples() >= MIN_AGREEING_SAMPLES) {
            ahead.put(node, estimate.offset());
          }
        });
    return ahead;
  }

  /** Returns the clocks beyond {@link #MAX_SKEW} from the median, and how far ahead they are. */
  public Map<NodeId, Duration> skewedClocks() {
    Map<NodeId, Duration> ahead = offsets();
    Duration median = median(ahead.values().stream().sorted().toList());
    Map<NodeId, Duration> skewed = new HashMap<>();
    ahead.forEach(
        (node, offset) -> {
          Duration skew = offset.minus(median);
          if (skew.abs().compareTo(MAX_SKEW) > 0) {
            skewed.put(node, skew);
          }
        });
    return skewed;
  }

  /** Of two middle values, returns the one closer to this manager's clock. */
  private static Duration median(List<Duration> sorted) {
    if (sorted.isEmpty()) {
      return Duration.ZERO;
    }
    Duration low = sorted.get((sorted.size() - 1) / 2);
    Duration high = sorted.get(sorted.size() / 2);
    return low.abs().compareTo(high.abs()) <= 0 ? low : high;
  }
}
