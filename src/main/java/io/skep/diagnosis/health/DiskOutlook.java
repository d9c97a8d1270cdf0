package io.skep.diagnosis.health;

import io.skep.audit.retention.RetentionSettings;
import io.skep.audit.stats.LogGrowth;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * When the log will have filled a manager's disk.
 *
 * @param stored the size of the log; empty if it is in Cassandra
 * @param free the bytes that are free in the data directory
 */
public record DiskOutlook(
    LogGrowth growth, OptionalLong stored, long free, RetentionSettings retention) {
  /** A log that is this much above its limit shows that the archive does not keep up. */
  private static final double OVERDUE = 1.5;

  private static final long SLACK = 64 << 20;

  /** Returns the size at which the archive holds the log; empty if it does not. */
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

  /** An archive that has stopped must become overdue before the disk is full. */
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
