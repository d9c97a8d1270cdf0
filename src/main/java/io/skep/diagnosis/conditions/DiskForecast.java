package io.skep.diagnosis.conditions;

import io.skep.audit.retention.RetentionSettings;
import io.skep.audit.stats.LogGrowth;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Forecasts when the event log will fill a manager's disk, from the log's size (empty if it is in
 * Cassandra) and the free bytes in the data directory.
 */
public record DiskForecast(
    LogGrowth growth, OptionalLong logBytes, long freeBytes, RetentionSettings retention) {
  /** A log above this multiple of its limit, plus slack, shows that archiving is behind. */
  private static final double OVERDUE_FACTOR = 1.5;

  private static final long SLACK_BYTES = 64 << 20;

  /** Returns the size to which archiving limits the log; empty if it cannot be relied on. */
  public Optional<Long> sizeLimit() {
    Stream<Long> byAge =
        retention
            .archive()
            .flatMap(_ -> retention.age())
            .map(age -> (long) (growth.bytesPerSecond() * age.toSeconds()))
            .stream();
    return Stream.concat(retention.archiveThreshold().stream(), byAge)
        .filter(
            limit ->
                logBytes.isPresent()
                    && isLimitEffective(
                        limit * OVERDUE_FACTOR + SLACK_BYTES - logBytes.getAsLong()))
        .min(Long::compare);
  }

  /** Whether archiving is not overdue, and would show as overdue before the disk is full. */
  private boolean isLimitEffective(double bytesUntilOverdue) {
    return bytesUntilOverdue >= 0 && bytesUntilOverdue < freeBytes;
  }

  /** Returns the time until the disk is full at the current growth; empty if it never is. */
  public Optional<Duration> timeUntilFull() {
    return logBytes.isEmpty() || growth.bytesPerSecond() == 0 || sizeLimit().isPresent()
        ? Optional.empty()
        : Optional.of(Duration.ofSeconds((long) (freeBytes / growth.bytesPerSecond())));
  }
}
