package io.skep.daemon.memory;

import java.time.Duration;

/** Finds the moments at which the process has come to rest after some work. Not thread-safe. */
final class QuietMoments {
  /** The shares of a core above which the process is busy, and below which it rests. */
  private static final double BUSY = 0.15;

  private static final double QUIET = 0.08;

  /** The least time between two moments, so that short bursts do not each cost a collection. */
  private static final Duration APART = Duration.ofSeconds(30);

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
    worked |= share > BUSY;
    if (!worked || share > QUIET || now.compareTo(next) < 0) {
      return false;
    }
    worked = false;
    next = now.plus(APART);
    return true;
  }

  /** Leaves out the CPU time up to this total, which was spent on such a moment itself. */
  void discount(Duration cpu) {
    used = cpu;
  }

  /** The next moment need not wait, as the node has a new role. */
  void expect() {
    worked = true;
    next = Duration.ZERO;
  }
}
