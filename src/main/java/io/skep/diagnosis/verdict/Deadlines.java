package io.skep.diagnosis.verdict;

import java.time.Instant;

/** The time of a verdict. Remembers the first later moment that the verdict depends on. */
final class Deadlines {
  private final Instant now;
  private Instant next = Instant.MAX;

  Deadlines(Instant now) {
    this.now = now;
  }

  boolean hasPassed(Instant moment) {
    if (now.isBefore(moment) && moment.isBefore(next)) {
      next = moment;
    }
    return !now.isBefore(moment);
  }

  Instant now() {
    return now;
  }

  Instant next() {
    return next;
  }
}
