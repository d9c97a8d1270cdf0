package io.skep.audit.trail;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Computes the Cassandra TTL of the rows of the audit trail, a queryable copy of the events. An
 * empty {@code ttl} is unlimited. Cassandra is known to accept expiries up to {@code maxExpiry}.
 */
record RowTtl(Optional<Duration> ttl, Instant maxExpiry) {
  /** Cassandra's value for a row that does not expire. */
  static final int NO_EXPIRY = 0;

  /** The latest expiry that Cassandra 5 accepts by default, less a day for clock skew. */
  static final Instant DEFAULT_MAX_EXPIRY = Instant.parse("2038-01-18T00:00:00Z");

  /** Assumes that the cluster accepts any expiry. */
  static RowTtl of(Optional<Duration> ttl) {
    return new RowTtl(ttl, Instant.MAX);
  }

  static boolean isExpiryTooLate(String errorMessage) {
    return errorMessage.contains("exceeds maximum supported expiration date");
  }

  /** Whether an event of this time is too old to be written. */
  boolean isExpired(Instant time, Instant now) {
    return ttl.filter(age -> secondsLeft(age, time, now) < 1).isPresent();
  }

  /**
   * Returns the TTL for an event's row; empty to use the table's default. A row whose expiry would
   * be after {@link #maxExpiry} never expires, because expiring it early would lose data.
   */
  OptionalInt seconds(Instant time, Instant now) {
    if (ttl.isEmpty()) {
      return OptionalInt.empty();
    }
    // The event may be from a manager whose clock is ahead.
    long secondsLeft =
        Math.clamp(secondsLeft(ttl.get(), time, now), 1, AuditTrailConfig.MAX_TTL.toSeconds());
    return OptionalInt.of(
        now.plusSeconds(secondsLeft).isAfter(maxExpiry) ? NO_EXPIRY : (int) secondsLeft);
  }

  private static long secondsLeft(Duration ttl, Instant time, Instant now) {
    return Duration.between(now, time.plus(ttl)).toSeconds();
  }
}
