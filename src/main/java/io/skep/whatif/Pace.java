package io.skep.whatif;

import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import java.time.Duration;
import java.time.Instant;

/** Reports the progress of one pass of a what-if analysis, and aborts it after too many events. */
final class Pace {
  private final WhatIf.Progress progress;
  private final int part;
  private final int parts;
  private final Instant start;
  private final long millis;
  private final long most;
  private final Limits limits;
  private long events;

  /**
   * Creates the tracker for one pass.
   *
   * @param part the number of the pass, from 0
   * @param times the multiple of the configured event limit that this pass may use
   */
  Pace(WhatIf.Progress progress, int part, int parts, RecordedTime time, Limits limits, int times) {
    this.limits = limits;
    this.progress = progress;
    this.part = part;
    this.parts = parts;
    this.start = time.start();
    this.millis = Math.max(1, Duration.between(time.start(), time.end()).toMillis());
    this.most = times * limits.most(Limit.WHAT_IF_EVENTS);
  }

  void event(Instant now) {
    if (++events > most) {
      throw new TooManyEventsException(now, most);
    }
  }

  /** Reports that the pass has reached this time in the recorded period. */
  void reached(Instant now) {
    long done = Math.clamp(Duration.between(start, now).toMillis() * 100 / millis, 0, 100);
    progress.reached((part * 100 + (int) done) / parts);
  }

  Limits limits() {
    return limits;
  }

  long events() {
    return events;
  }
}
