package io.skep.agent.session;

import java.time.Duration;

/** Exponential backoff: delays that double from an initial value up to a maximum. */
public final class Backoff {
  private static final int ENOUGH = 16;

  private final Duration first;
  private final Duration most;
  private int failures;

  public Backoff(Duration first, Duration most) {
    this.first = first;
    this.most = most;
  }

  public Duration next() {
    Duration pause = first.multipliedBy(1L << Math.min(failures, ENOUGH));
    failures++;
    return pause.compareTo(most) > 0 ? most : pause;
  }

  public void reset() {
    failures = 0;
  }
}
