package io.skep.audit.trail;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Computes the Cassandra TTL of the audit trail's rows.
 *
 * @param ttl how old rows may become; empty for no limit
 * @param horizon the latest expiry that the Cassandra cluster is known to accept
 */
record Lifetimes(Optional<Duration> ttl, Instant horizon) {
  /** Cassandra's value for a row that does not expire. */
  static final int UNLIMITED = 0;

  /** The latest expiry that Cassandra 5 accepts by default, less a day for clock skew. */
  static final Instant DEFAULT_HORIZON = Instant.parse("2038-01-18T00:00:00Z");

  /** Assumes that the cluster accepts any expiry. */
  static Lifetimes of(Optional<Duration> ttl) {
    return new Lifetimes(ttl, Instant.MAX);
  }

  /** Whether Cassandra's error message says that a row's expiry is too late. */
  static boolean isBeyondHorizon(String refusal) {
    return refusal.contains("exceeds maximum supported expiration date");
  }

  /** Whether an event of this time is too old to be written. */
  boolean isOver(Instant time, Instant now) {
    return ttl.filter(age -> left(age, time, now) < 1).isPresent();
  }

  /**
   * Returns the TTL for an event's row; empty to use the table's default. A row whose expiry would
   * be after {@link #horizon} never expires, because expiring it early would lose data.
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
