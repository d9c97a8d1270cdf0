package io.skep.diagnosis.verdict;

import java.time.Instant;

/**
 * The clock of a health evaluation. Remembers the earliest future deadline that was tested, because
 * the result may change at that time.
 */
final class Deadlines {
  private final Instant now;
  private Instant nextDeadline = Instant.MAX;

  Deadlines(Instant now) {
    this.now = now;
  }

  boolean hasPassed(Instant deadline) {
    if (now.isBefore(deadline) && deadline.isBefore(nextDeadline)) {
      nextDeadline = deadline;
    }
    return !now.isBefore(deadline);
  }

  Instant now() {
    return now;
  }

  Instant nextDeadline() {
    return nextDeadline;
  }
}
