package io.skep.agent.usage;

import io.skep.protocol.UsageReport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A ring buffer of CPU and memory samples, one per tick (time divided by sampling interval). */
final class UsageRing {
  static final int TICKS = 720;

  /** NaN marks a tick without a sample. */
  private final float[] cpu = new float[TICKS];

  private final float[] memoryBytes = new float[TICKS];
  private long lastTick;

  UsageRing(long tick) {
    this.lastTick = tick;
    Arrays.fill(cpu, Float.NaN);
  }

  long lastTick() {
    return lastTick;
  }

  /** Adds a sample to whatever other tasks have already used in the same tick. */
  void add(long tick, float cores, float bytes) {
    for (long skipped = Math.max(lastTick, tick - TICKS) + 1; skipped <= tick; skipped++) {
      cpu[index(skipped)] = Float.NaN;
    }
    lastTick = Math.max(lastTick, tick);
    if (tick > lastTick - TICKS) {
      boolean hasSample = has(tick);
      cpu[index(tick)] = cores + (hasSample ? cpu[index(tick)] : 0);
      memoryBytes[index(tick)] = bytes + (hasSample ? memoryBytes[index(tick)] : 0);
    }
  }

  void addAll(UsageRing other) {
    for (long tick = other.lastTick - TICKS + 1; tick <= other.lastTick; tick++) {
      if (other.has(tick)) {
        add(tick, other.cpu[index(tick)], other.memoryBytes[index(tick)]);
      }
    }
  }

  private boolean has(long tick) {
    return tick <= lastTick && tick > lastTick - TICKS && !Float.isNaN(cpu[index(tick)]);
  }

  private static int index(long tick) {
    return Math.floorMod(tick, TICKS);
  }

  /**
   * Returns the average CPU and peak memory of each of {@code count} consecutive time steps, or -1
   * without samples. A tick's sample covers the interval before it.
   */
  UsageReport.Points points(long interval, long end, long step, int count) {
    List<Long> microCpus = new ArrayList<>();
    List<Long> bytes = new ArrayList<>();
    for (long to = end - (count - 1) * step; to <= end; to += step) {
      double cores = 0;
      float peakBytes = -1;
      int samples = 0;
      long until = Math.min(lastTick, Math.ceilDiv(to, interval));
      long first = Math.max(lastTick - TICKS, Math.floorDiv(to - step, interval)) + 1;
      for (long tick = first; tick <= until; tick++) {
        if (has(tick)) {
          cores += cpu[index(tick)];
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
