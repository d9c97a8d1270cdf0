package io.skep.audit.trail;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** No row is offered to Cassandra in a form that it refuses for good. */
final class RowTtlTest {
  private static final Instant NOW = Instant.parse("2028-06-01T00:00:00Z");
  private static final Optional<Duration> TEN_YEARS = Optional.of(Duration.ofDays(3650));

  @Test
  void onlyRowsBeyondTheHorizonAreKeptWithoutALimit() {
    var lifetimes = new RowTtl(TEN_YEARS, RowTtl.DEFAULT_MAX_EXPIRY);
    assertThat(lifetimes.seconds(NOW, NOW)).hasValue(RowTtl.NO_EXPIRY);
    assertThat(lifetimes.seconds(NOW.minus(Duration.ofDays(650)), NOW)).hasValue(3000 * 86_400);
    assertThat(RowTtl.of(TEN_YEARS).seconds(NOW, NOW)).hasValue(3650 * 86_400);
  }

  @Test
  void anEventFromTheFutureGetsNoMoreThanCassandraAllows() {
    var lifetimes = RowTtl.of(Optional.of(AuditTrailConfig.MAX_TTL));
    assertThat(lifetimes.seconds(NOW.plus(Duration.ofDays(40_000)), NOW)).hasValue(630_720_000);
  }

  @Test
  void anEventIsOverAtItsAge() {
    assertThat(RowTtl.of(TEN_YEARS).isExpired(NOW.minus(Duration.ofDays(3650)), NOW)).isTrue();
    assertThat(RowTtl.of(TEN_YEARS).isExpired(NOW.minus(Duration.ofDays(3649)), NOW)).isFalse();
    assertThat(RowTtl.of(Optional.empty()).isExpired(Instant.EPOCH, NOW)).isFalse();
  }

  @Test
  void aHugeRowIsShortenedBetweenCharacters() {
    String huge = "\uD83D\uDC1D".repeat(3_000_000);
    var row = new TrailRow(1, NOW, "service", "s", huge, "p", "r", "t", huge, huge);
    assertThat(row.event()).isEqualTo("{\"omittedCharacters\":6000000}");
    assertThat(row.name()).hasSize(999).endsWith("\uD83D\uDC1D...");
    assertThat(row.summary()).hasSize(99_999);
  }
}
