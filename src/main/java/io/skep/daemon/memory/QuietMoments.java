package io.skep.daemon.memory;

import java.time.Duration;

/** Detects from CPU usage when the process has become idle after some work. Not thread-safe. */
final class QuietMoments {
  /** The fractions of a core above which the process is busy, and below which it is idle. */
  private static final double BUSY = 0.15;

  private static final double QUIET = 0.08;

  /**
   * How long after the last work the process counts as idle. The caller then runs a full GC of
   * about 250 ms, which should not fall between the steps of a join or a deployment.
   */
  private static final Duration REST = Duration.ofSeconds(20);

  private Duration lookedAt = Duration.ZERO;
  private Duration used = Duration.ZERO;
  private Duration next = Duration.ZERO;
  private boolean worked;

  /**
   * Takes a sample, and returns true once for each idle period that follows work.
   *
   * @param now the time since the process started
   * @param cpu the CPU time that the process has used in total
   */
  boolean look(Duration now, Duration cpu) {
    double share = (double) cpu.minus(used).toNanos() / Math.max(1, now.minus(lookedAt).toNanos());
    lookedAt = now;
    used = cpu;
    if (share > BUSY) {
      expect();
    }
    if (!worked || share > QUIET || now.compareTo(next) < 0) {
      return false;
    }
    worked = false;
    return true;
  }

  /** Ignores the CPU time up to this total, so that releasing memory does not count as work. */
  void discount(Duration cpu) {
    used = cpu;
  }

  /** Records work, including work that used too little CPU time to be detected. */
  void expect() {
    worked = true;
    next = lookedAt.plus(REST);
  }
}
