package io.skep.audit.stats;

import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Collects durations for their median and maximum. Beyond {@link #MOST} values, the median is that
 * of an evenly spaced sample, because a task that fails every few seconds adds 100,000 a week.
 */
final class Durations {
  static final int MOST = 1024;

  private long[] millis = new long[4];
  private int kept;
  private long count;
  private long every = 1;
  private long longest;

  void add(long duration) {
    longest = Math.max(longest, duration);
    if (count++ % every != 0) {
      return;
    }
    if (kept == MOST) {
      thin();
    }
    if (kept == millis.length) {
      millis = Arrays.copyOf(millis, 2 * kept);
    }
    millis[kept++] = duration;
  }

  /** Drops every other sample, and doubles the sampling stride. */
  private void thin() {
    kept /= 2;
    for (int i = 0; i < kept; i++) {
      millis[i] = millis[2 * i];
    }
    every *= 2;
  }

  long count() {
    return count;
  }

  @Nullable Duration median() {
    if (kept == 0) {
      return null;
    }
    long[] sorted = Arrays.copyOf(millis, kept);
    Arrays.sort(sorted);
    return Duration.ofMillis((sorted[(kept - 1) / 2] + sorted[kept / 2]) / 2);
  }

  @Nullable Duration longest() {
    return count == 0 ? null : Duration.ofMillis(longest);
  }
}
