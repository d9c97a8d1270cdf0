package io.skep.audit.trail;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * How long Cassandra is to keep rows. Pure.
 *
 * @param ttl how old rows may become; empty for no limit
 * @param horizon the latest expiry that the cluster accepts, as far as is known
 */
record Lifetimes(Optional<Duration> ttl, Instant horizon) {
  /** Cassandra's value for a row that does not expire. */
  static final int UNLIMITED = 0;

  /** What Cassandra 5 accepts by default, less a day for clocks that differ. */
  static final Instant DEFAULT_HORIZON = Instant.parse("2038-01-18T00:00:00Z");

  /** Assumes that the cluster accepts any expiry. */
  static Lifetimes of(Optional<Duration> ttl) {
    return new Lifetimes(ttl, Instant.MAX);
  }

  /** Whether Cassandra has refused a row with this message for an expiry beyond its horizon. */
  static boolean isBeyondHorizon(String refusal) {
    return refusal.contains("exceeds maximum supported expiration date");
  }

  /** Whether an event of this time is too old to be written. */
  boolean isOver(Instant time, Instant now) {
    return ttl.filter(age -> left(age, time, now) < 1).isPresent();
  }

  /**
   * The seconds for which the row of an event is kept; empty for what the tables say. A row that
   * Cassandra cannot expire in time is kept, as an early expiry would lose it.
   */
  OptionalInt seconds(Instant time, Instant now) {
    if (ttl.isEmpty()) {
      return OptionalInt.empty();
    }
    // The event may be from a manager whose clock is ahead.
    long left = Math.clamp(left(ttl.get(), time, now), 1, TrailConfig.LONGEST.toSeconds());
    return OptionalInt.of(now.plusSeconds(left).isAfter(horizon) ? UNLIMITED : (int) left);
  }

  private static long left(Duration ttl, Instant time, Instant now) {
    return Duration.between(now, time.plus(ttl)).toSeconds();
  }
}
