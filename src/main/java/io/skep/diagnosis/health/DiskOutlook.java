package io.skep.diagnosis.health;

import io.skep.audit.retention.RetentionSettings;
import io.skep.audit.stats.LogGrowth;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Forecasts when the event log will fill a manager's disk.
 *
 * @param stored the size of the log; empty if it is in Cassandra
 * @param free the free bytes in the data directory
 */
public record DiskOutlook(
    LogGrowth growth, OptionalLong stored, long free, RetentionSettings retention) {
  /** A log above this multiple of its limit, plus slack, shows that archiving is behind. */
  private static final double OVERDUE = 1.5;

  private static final long SLACK = 64 << 20;

  /** Returns the size to which archiving limits the log; empty if it cannot be relied on. */
  public Optional<Long> bound() {
    Stream<Long> byAge =
        retention
            .archive()
            .flatMap(_ -> retention.age())
            .map(age -> (long) (growth.bytesPerSecond() * age.toSeconds()))
            .stream();
    return Stream.concat(retention.liveBytes().stream(), byAge)
        .filter(limit -> stored.isPresent() && holds(limit * OVERDUE + SLACK - stored.getAsLong()))
        .min(Long::compare);
  }

  /** Whether archiving is not overdue, and would show as overdue before the disk is full. */
  private boolean holds(double untilOverdue) {
    return untilOverdue >= 0 && untilOverdue < free;
  }

  /** Returns the time until the disk is full at this rate; empty if it never is. */
  public Optional<Duration> fullIn() {
    return stored.isEmpty() || growth.bytesPerSecond() == 0 || bound().isPresent()
        ? Optional.empty()
        : Optional.of(Duration.ofSeconds((long) (free / growth.bytesPerSecond())));
  }
}
