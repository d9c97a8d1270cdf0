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
  private Instant latest = Instant.MIN;

  WallClock(Timeline time) {
    this.time = time;
  }

  @Override
  public Instant instant() {
    return time.instant().plus(ahead);
  }

  /** Sets the clock; timers that are running do not notice. */
  void set(Instant shown) {
    latest = latest();
    ahead = Duration.between(time.instant(), shown);
  }

  /** Returns the latest time that it has ever shown. */
  Instant latest() {
    return latest.isAfter(instant()) ? latest : instant();
  }

  /** Returns when, on the timeline, a timer rings that is started now for this time of day. */
  Instant timerFor(Instant shown) {
    return shown.minus(ahead);
  }
}
