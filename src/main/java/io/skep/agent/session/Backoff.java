package io.skep.agent.session;

import java.time.Duration;

/** Exponential backoff: delays that double from an initial value up to a maximum. */
public final class Backoff {
  private static final int MAX_DOUBLINGS = 16;

  private final Duration initialDelay;
  private final Duration maxDelay;
  private int failures;

  public Backoff(Duration initialDelay, Duration maxDelay) {
    this.initialDelay = initialDelay;
    this.maxDelay = maxDelay;
  }

  public Duration next() {
    Duration delay = initialDelay.multipliedBy(1L << Math.min(failures, MAX_DOUBLINGS));
    failures++;
    return delay.compareTo(maxDelay) > 0 ? maxDelay : delay;
  }

  public void reset() {
    failures = 0;
  }
}
