package io.skep.daemon.memory;

import java.time.Duration;

/** Detects from CPU usage when the process has become idle after some work. Not thread-safe. */
final class IdleDetector {
  /** The fractions of a core above which the process is busy, and below which it is idle. */
  private static final double BUSY_CPU_SHARE = 0.15;

  private static final double IDLE_CPU_SHARE = 0.08;

  /**
   * How long after the last work the process counts as idle. The caller then runs a full GC of
   * about 250 ms, which should not fall between the steps of a join or a deployment.
   */
  private static final Duration IDLE_DELAY = Duration.ofSeconds(20);

  private Duration sampledAt = Duration.ZERO;
  private Duration sampledCpu = Duration.ZERO;
  private Duration earliestIdle = Duration.ZERO;
  private boolean worked;

  /** Samples the uptime and total CPU time. Returns true once for each idle period after work. */
  boolean sample(Duration uptime, Duration cpu) {
    double share =
        (double) cpu.minus(sampledCpu).toNanos() / Math.max(1, uptime.minus(sampledAt).toNanos());
    sampledAt = uptime;
    sampledCpu = cpu;
    if (share > BUSY_CPU_SHARE) {
      recordWork();
    }
    if (!worked || share > IDLE_CPU_SHARE || uptime.compareTo(earliestIdle) < 0) {
      return false;
    }
    worked = false;
    return true;
  }

  /** Ignores the CPU time up to this total, so that releasing memory does not count as work. */
  void ignoreCpuUpTo(Duration cpu) {
    sampledCpu = cpu;
  }

  /** Records work, including work that used too little CPU time to be detected. */
  void recordWork() {
    worked = true;
    earliestIdle = sampledAt.plus(IDLE_DELAY);
  }
}
