package io.skep.diagnosis.verdict;

import java.time.Instant;

/**
 * The clock of a health evaluation. Remembers the earliest future deadline that was tested, because
 * the result may change at that time.
 */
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
