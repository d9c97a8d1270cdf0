package io.skep.audit.stats;

import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Collects durations for their median and maximum. The median is of an evenly spaced sample beyond
 * {@link #MAX_SAMPLES} values, because a task that fails every few seconds adds 100,000 a week.
 */
final class Durations {
  static final int MAX_SAMPLES = 1024;

  private long[] millis = new long[4];
  private int sampleCount;
  private long count;
  private long stride = 1;
  private long maxMillis;

  void add(long durationMillis) {
    maxMillis = Math.max(maxMillis, durationMillis);
    if (count++ % stride != 0) {
      return;
    }
    if (sampleCount == MAX_SAMPLES) {
      downsample();
    }
    if (sampleCount == millis.length) {
      millis = Arrays.copyOf(millis, 2 * sampleCount);
    }
    millis[sampleCount++] = durationMillis;
  }

  private void downsample() {
    sampleCount /= 2;
    for (int i = 0; i < sampleCount; i++) {
      millis[i] = millis[2 * i];
    }
    stride *= 2;
  }

  long count() {
    return count;
  }

  @Nullable Duration median() {
    if (sampleCount == 0) {
      return null;
    }
    long[] sorted = Arrays.copyOf(millis, sampleCount);
    Arrays.sort(sorted);
    return Duration.ofMillis((sorted[(sampleCount - 1) / 2] + sorted[sampleCount / 2]) / 2);
  }

  @Nullable Duration max() {
    return count == 0 ? null : Duration.ofMillis(maxMillis);
  }
}
