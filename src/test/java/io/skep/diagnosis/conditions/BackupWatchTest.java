package io.skep.diagnosis.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackupWatchTest {
  private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

  @TempDir Path folder;

  private BackupWatch watch(String maxAge, Instant now) {
    return new BackupWatch(
        folder,
        folder.resolve("timer"),
        ConfigFactory.parseString("skep.backup.max-age = " + maxAge),
        now);
  }

  private static Instant after(int hours) {
    return START.plus(Duration.ofHours(hours));
  }

  private void enableTimer(Instant when) throws IOException {
    Files.setLastModifiedTime(Files.createFile(folder.resolve("timer")), FileTime.from(when));
  }

  @Test
  void aHostWithoutBackupsIsNotNagged() {
    assertThat(watch("auto", START).overdueCondition(after(999))).isEmpty();
  }

  @Test
  void theTimerHasTwoDaysFromEachSuccessAndRestartsDoNotExtendThem() throws IOException {
    enableTimer(after(-999));
    assertThat(watch("auto", START).overdueCondition(after(47))).isEmpty();
    assertThat(watch("auto", after(47)).overdueCondition(after(49))).isPresent();
    watch("auto", after(50)).recordSuccess(after(50));
    assertThat(watch("auto", after(97)).overdueCondition(after(97))).isEmpty();
    assertThat(watch("auto", after(99)).overdueCondition(after(99)).orElseThrow().message())
        .contains("since 2027-01-03T02:00:00Z", "journalctl -u skep-backup");
    assertThat(watch("off", after(99)).overdueCondition(after(99))).isEmpty();
    assertThat(watch("8d", after(99)).overdueCondition(after(99))).isEmpty();
  }

  @Test
  void aTimerThatWasJustEnabledGetsItsTime() throws IOException {
    BackupWatch watch = watch("auto", START);
    enableTimer(after(500));
    assertThat(watch.overdueCondition(after(547))).isEmpty();
    assertThat(watch.overdueCondition(after(549))).isPresent();
  }

  @Test
  void aDamagedFileStartsTheWatchAgain() throws IOException {
    Files.writeString(folder.resolve("last-backup"), "");
    assertThat(watch("1d", START).lastSaved()).isEmpty();
    assertThat(watch("1d", after(25)).overdueCondition(after(25))).isPresent();
  }
}
