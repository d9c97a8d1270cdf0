package io.skep.api.forwarding;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Limits how long requests wait for a leader. The limit applies to all requests together and starts
 * when this manager loses contact with the leader. So requests wait during an election, but fail
 * immediately on a manager that has been disconnected for longer, and the client can try another
 * one. Thread-safe.
 */
final class LeaderWaitBudget {
  private final BooleanSupplier hasLeader;
  private final long timeoutNanos;
  private final LongSupplier nanoClock;
  private boolean leaderMissing = true;
  private long missingSinceNanos;

  /** Starts the timeout. {@code hasLeader} tells whether a leader with a majority is known. */
  LeaderWaitBudget(BooleanSupplier hasLeader, Duration timeoutNanos, LongSupplier nanoClock) {
    this.hasLeader = hasLeader;
    this.timeoutNanos = timeoutNanos.toNanos();
    this.nanoClock = nanoClock;
    this.missingSinceNanos = nanoClock.getAsLong();
  }

  /** Checks whether there is a leader. Must be called whenever that may have changed. */
  void refresh() {
    boolean leaderKnown = hasLeader.getAsBoolean();
    synchronized (this) {
      if (!leaderKnown && !leaderMissing) {
        missingSinceNanos = nanoClock.getAsLong();
      }
      leaderMissing = !leaderKnown;
    }
  }

  /** Whether there has been no leader for so long that requests should fail. */
  synchronized boolean isExhausted() {
    return leaderMissing && nanoClock.getAsLong() - missingSinceNanos > timeoutNanos;
  }
}
