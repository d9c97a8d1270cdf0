package io.skep.model.input;

import java.time.Instant;

/** A point in a swarm's history as a user specifies it: an event index or a time. */
public sealed interface When {
  record Event(long index) implements When {}

  /** The inclusive range that a typed time stands for, such as a whole second or a week. */
  record Time(Instant first, Instant last) implements When {
    public static Time exactly(Instant time) {
      return new Time(time, time);
    }

    /** Returns the end of the range, or {@code now} if the range is still in progress. */
    public Instant endOrNow(Instant now) {
      return last.isAfter(now) && !first.isAfter(now) ? now : last;
    }

    /** Returns the instant just before the range; for an exact time, that time itself. */
    public Instant beforeStart() {
      return first.equals(last) ? first : first.minusNanos(1);
    }
  }
}
