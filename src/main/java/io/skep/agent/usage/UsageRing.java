package io.skep.agent.usage;

import io.skep.protocol.UsageReport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A ring buffer of CPU and memory samples, one per tick (time divided by sampling interval). */
final class UsageRing {
  static final int TICKS = 720;

  /** NaN marks a tick without a sample. */
  private final float[] cpuCores = new float[TICKS];

  private final float[] memoryBytes = new float[TICKS];
  private long lastTick;

  UsageRing(long tick) {
    this.lastTick = tick;
    Arrays.fill(cpuCores, Float.NaN);
  }

  long lastTick() {
    return lastTick;
  }

  /** Adds a sample to whatever other tasks have already used in the same tick. */
  void add(long tick, float cores, float bytes) {
    for (long skipped = Math.max(lastTick, tick - TICKS) + 1; skipped <= tick; skipped++) {
      cpuCores[index(skipped)] = Float.NaN;
    }
    lastTick = Math.max(lastTick, tick);
    if (tick > lastTick - TICKS) {
      boolean hasSample = hasSample(tick);
      cpuCores[index(tick)] = cores + (hasSample ? cpuCores[index(tick)] : 0);
      memoryBytes[index(tick)] = bytes + (hasSample ? memoryBytes[index(tick)] : 0);
    }
  }

  void addAll(UsageRing other) {
    for (long tick = other.lastTick - TICKS + 1; tick <= other.lastTick; tick++) {
      if (other.hasSample(tick)) {
        add(tick, other.cpuCores[index(tick)], other.memoryBytes[index(tick)]);
      }
    }
  }

  private boolean hasSample(long tick) {
    return tick <= lastTick && tick > lastTick - TICKS && !Float.isNaN(cpuCores[index(tick)]);
  }

  private static int index(long tick) {
    return Math.floorMod(tick, TICKS);
  }

  /**
   * Returns the average CPU and peak memory of each of {@code count} consecutive time steps, or -1
   * without samples. A tick's sample covers the interval before it.
   */
  UsageReport.Points downsample(long intervalMillis, long endMillis, long stepMillis, int count) {
    List<Long> microCpus = new ArrayList<>();
    List<Long> bytes = new ArrayList<>();
    for (long to = endMillis - (count - 1) * stepMillis; to <= endMillis; to += stepMillis) {
      double cores = 0;
      float peakBytes = -1;
      int samples = 0;
      long until = Math.min(lastTick, Math.ceilDiv(to, intervalMillis));
      long first = Math.max(lastTick - TICKS, Math.floorDiv(to - stepMillis, intervalMillis)) + 1;
      for (long tick = first; tick <= until; tick++) {
        if (hasSample(tick)) {
          cores += cpuCores[index(tick)];
          peakBytes = Math.max(peakBytes, memoryBytes[index(tick)]);
          samples++;
        }
      }
      microCpus.add(samples == 0 ? -1 : Math.round(1e6 * cores / samples));
      bytes.add((long) peakBytes);
    }
    return new UsageReport.Points(microCpus, bytes);
  }
}
