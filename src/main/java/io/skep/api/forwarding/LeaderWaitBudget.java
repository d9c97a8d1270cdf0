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
  private final BooleanSupplier led;
  private final long limit;
  private final LongSupplier nanos;
  private boolean missing = true;
  private long since;

  /**
   * Creates a budget; the time runs until a leader is known.
   *
   * @param led whether there is a known leader with a majority
   * @param limit the maximum time without a leader
   * @param nanos a clock like {@link System#nanoTime()}
   */
  LeaderWaitBudget(BooleanSupplier led, Duration limit, LongSupplier nanos) {
    this.led = led;
    this.limit = limit.toNanos();
    this.nanos = nanos;
    this.since = nanos.getAsLong();
  }

  /** Checks whether there is a leader. Must be called whenever that may have changed. */
  void look() {
    boolean now = led.getAsBoolean();
    synchronized (this) {
      if (!now && !missing) {
        since = nanos.getAsLong();
      }
      missing = !now;
    }
  }

  /** Whether there has been no leader for so long that requests should fail. */
  synchronized boolean isOver() {
    return missing && nanos.getAsLong() - since > limit;
  }
}
