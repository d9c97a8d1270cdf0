package io.skep.simulation;

import io.skep.whatif.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * The time of day as the managers see it. Unlike the {@link Timeline}, which drives all timers, it
 * can be set, forwards and backwards.
 */
final class WallClock implements InstantSource {
  private final Timeline time;
  private Duration ahead = Duration.ZERO;
  private int steps;

  WallClock(Timeline time) {
    this.time = time;
  }

  @Override
  public Instant instant() {
    return time.instant().plus(ahead);
  }

  /** Sets the clock; timers that are running do not notice. */
  void set(Instant shown) {
    steps++;
    ahead = Duration.between(time.instant(), shown);
  }

  /** Returns how often it has been set. */
  int steps() {
    return steps;
  }
}
