package io.skep.diagnosis.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.skep.audit.proof.Hash;
import io.skep.audit.retention.RetentionSettings;
import io.skep.audit.stats.LogGrowth;
import io.skep.bench.CrashLoops;
import io.skep.diagnosis.conditions.DiskForecast;
import io.skep.journal.raft.LongLog;
import io.skep.journal.raft.RaftJournal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LogChecksTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final LogGrowth LOOP =
      new LogGrowth(Duration.ofHours(1), 2, 600, Optional.of(new LogGrowth.Writer("web", 0.75)));

  private static DiskForecast outlook(long stored, long free, String settings) {
    Config skep =
        ConfigFactory.parseString(settings)
            .atPath("skep.retention")
            .withFallback(ConfigFactory.load())
            .getConfig("skep");
    return new DiskForecast(LOOP, OptionalLong.of(stored), free, RetentionSettings.of(skep));
  }

  @Test
  void itNamesTheRateTheWriterAndTheDayOnWhichTheDiskIsFull() {
    Check soon = LogChecks.checkGrowth(outlook(1 << 20, 1L << 30, ""), true);
    assertThat(soon.status()).isEqualTo("warning");
    assertThat(soon.detail())
        .contains("172,800 events", "service web writes 75 % of that", "full in 20 days");
    assertThat(LogChecks.checkGrowth(outlook(1 << 20, 100L << 30, ""), false))
        .satisfies(
            later -> assertThat(later.status()).isEqualTo("ok"),
            later -> assertThat(later.detail()).contains("full in 5 years").doesNotContain("web"));
  }

  @Test
  void onlyAnArchiveThatKeepsUpAndFitsBoundsTheLog() {
    assertThat(outlook(200 << 20, 1L << 30, "archive = /a").timeUntilFull()).isEmpty();
    assertThat(outlook(200 << 20, 1L << 30, "archive = /a, age = 7d").timeUntilFull()).isEmpty();
    assertThat(
            outlook(200 << 20, 1L << 30, "archive = /a, age = 1h, size = 256 MiB").timeUntilFull())
        .isEmpty();
    assertThat(outlook(900 << 20, 1L << 30, "archive = /a").timeUntilFull()).isPresent();
    assertThat(outlook(900 << 20, 1L << 30, "archive = /a, age = 7d").timeUntilFull()).isPresent();
    assertThat(outlook(300 << 20, 50 << 20, "archive = /a").timeUntilFull()).isPresent();
    assertThat(outlook(200 << 20, 1L << 30, "archive = /a, size = 10 GiB").timeUntilFull())
        .isPresent();
    assertThat(outlook(200 << 20, 1L << 30, "size = 256 MiB").timeUntilFull()).isPresent();
  }

  @Test
  void theEstimateIsNearWhatTheStoreTakes(@TempDir Path folder) throws IOException {
    LongLog.append(folder, new CrashLoops(), 6_000);
    try (RaftJournal journal = LongLog.open(folder)) {
      LogGrowth growth = LogGrowth.of(journal.log(), START.plusSeconds(3 * 5_900));
      assertThat(growth.eventsPerSecond()).isCloseTo(1 / 3.0, withinPercentage(5));
      assertThat(growth.bytesPerSecond() / growth.eventsPerSecond())
          .isCloseTo(
              journal.storedBytes().orElseThrow() / 6_000.0 + Hash.BYTES, withinPercentage(15));
      assertThat(growth.topWriter().orElseThrow().service()).startsWith("web");
    }
  }
}
