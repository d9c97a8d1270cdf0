package io.skep.model.input;

import java.time.Instant;

/** A moment in the life of a swarm, as {@link MomentText} reads it. */
public sealed interface When {
  /** The event with this index. */
  record Event(long index) implements When {}

  /**
   * A time, with all that it may stand for: a printed second or week lasts that long.
   *
   * @param first where a period that begins with it begins
   * @param last where a period that ends with it ends; inclusive
   */
  record Time(Instant first, Instant last) implements When {
    /** Returns a time that stands for nothing but itself. */
    public static Time exactly(Instant time) {
      return new Time(time, time);
    }

    /** Returns the time at which the swarm has all that happened in it, as far as it has come. */
    public Instant reached(Instant now) {
      return last.isAfter(now) && !first.isAfter(now) ? now : last;
    }

    /** Returns the time at which the swarm has nothing yet of a printed second or week. */
    public Instant before() {
      return first.equals(last) ? first : first.minusNanos(1);
    }
  }
}
