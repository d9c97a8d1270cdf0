package io.skep.daemon.memory;

import java.time.Duration;

/** Finds the moments at which the process has come to rest after some work. Not thread-safe. */
final class QuietMoments {
  /** The shares of a core above which the process is busy, and below which it rests. */
  private static final double BUSY = 0.15;

  private static final double QUIET = 0.08;

  /**
   * How long the last work must be over. A full collection takes a quarter of a second, which
   * should not be spent between the steps of a join or of a release.
   */
  private static final Duration REST = Duration.ofSeconds(20);

  private Duration lookedAt = Duration.ZERO;
  private Duration used = Duration.ZERO;
  private Duration next = Duration.ZERO;
  private boolean worked;

  /**
   * Returns whether this is such a moment.
   *
   * @param now the time since the start of the process
   * @param cpu the CPU time that it has used since then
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

  /** Leaves out the CPU time up to this total, which was spent on such a moment itself. */
  void discount(Duration cpu) {
    used = cpu;
  }

  /** Notes work, which may have taken too little CPU time to be noticed. */
  void expect() {
    worked = true;
    next = lookedAt.plus(REST);
  }
}
