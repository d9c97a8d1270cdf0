package io.skep.agent.usage;

import io.skep.protocol.UsageReport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A ring buffer of CPU and memory samples, one per tick (time divided by sampling interval). */
final class UsageRing {
  static final int TICKS = 720;

  /** In cores; NaN marks a tick without a sample. */
  private final float[] cpu = new float[TICKS];

  private final float[] memory = new float[TICKS];
  private long last;

  UsageRing(long tick) {
    this.last = tick;
    Arrays.fill(cpu, Float.NaN);
  }

  long last() {
    return last;
  }

  /** Adds a sample to whatever other tasks have already used in the same tick. */
  void add(long tick, float cores, float bytes) {
    for (long skipped = Math.max(last, tick - TICKS) + 1; skipped <= tick; skipped++) {
      cpu[place(skipped)] = Float.NaN;
    }
    last = Math.max(last, tick);
    if (tick > last - TICKS) {
      boolean more = has(tick);
      cpu[place(tick)] = cores + (more ? cpu[place(tick)] : 0);
      memory[place(tick)] = bytes + (more ? memory[place(tick)] : 0);
    }
  }

  void addAll(UsageRing other) {
    for (long tick = other.last - TICKS + 1; tick <= other.last; tick++) {
      if (other.has(tick)) {
        add(tick, other.cpu[place(tick)], other.memory[place(tick)]);
      }
    }
  }

  private boolean has(long tick) {
    return tick <= last && tick > last - TICKS && !Float.isNaN(cpu[place(tick)]);
  }

  private static int place(long tick) {
    return Math.floorMod(tick, TICKS);
  }

  /**
   * Downsamples to {@code count} steps with the average CPU and peak memory of each, or -1 without
   * samples. A tick's sample covers the interval before it. All times are in milliseconds.
   *
   * @param end the end of the last step
   */
  UsageReport.Points points(long interval, long end, long step, int count) {
    List<Long> microCpus = new ArrayList<>();
    List<Long> bytes = new ArrayList<>();
    for (long to = end - (count - 1) * step; to <= end; to += step) {
      double cores = 0;
      float most = -1;
      int samples = 0;
      long until = Math.min(last, Math.ceilDiv(to, interval));
      long first = Math.max(last - TICKS, Math.floorDiv(to - step, interval)) + 1;
      for (long tick = first; tick <= until; tick++) {
        if (has(tick)) {
          cores += cpu[place(tick)];
          most = Math.max(most, memory[place(tick)]);
          samples++;
        }
      }
      microCpus.add(samples == 0 ? -1 : Math.round(1e6 * cores / samples));
      bytes.add((long) most);
    }
    return new UsageReport.Points(microCpus, bytes);
  }
}
