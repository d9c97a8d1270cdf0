package io.skep.whatif;

import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import java.time.Duration;
import java.time.Instant;

/**
 * Reports the progress of one pass of a what-if analysis, which replays a period of the swarm's
 * history with changes, and aborts the pass after too many events.
 */
final class PassProgress {
  private final WhatIf.Progress progress;
  private final int pass;
  private final int passCount;
  private final Instant start;
  private final long periodMillis;
  private final long maxEvents;
  private final Limits limits;
  private long events;

  /** Pass numbers start at 0. The pass may use {@code limitFactor} times the event limit. */
  PassProgress(
      WhatIf.Progress progress,
      int pass,
      int passCount,
      RecordedPeriod period,
      Limits limits,
      int limitFactor) {
    this.limits = limits;
    this.progress = progress;
    this.pass = pass;
    this.passCount = passCount;
    this.start = period.start();
    this.periodMillis = Math.max(1, Duration.between(period.start(), period.end()).toMillis());
    this.maxEvents = limitFactor * limits.max(Limit.WHAT_IF_EVENTS);
  }

  void countEvent(Instant now) {
    if (++events > maxEvents) {
      throw new TooManyEventsException(now, maxEvents);
    }
  }

  /** Reports that the pass has reached this time in the recorded period. */
  void reached(Instant now) {
    long percent = Math.clamp(Duration.between(start, now).toMillis() * 100 / periodMillis, 0, 100);
    progress.onProgress((pass * 100 + (int) percent) / passCount);
  }

  Limits limits() {
    return limits;
  }

  long events() {
    return events;
  }
}
