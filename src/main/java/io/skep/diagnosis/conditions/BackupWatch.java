package io.skep.diagnosis.conditions;

import com.typesafe.config.Config;
import io.skep.external.files.AtomicFile;
import io.skep.model.spec.node.NodeCondition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Detects when the backups that are set up on this host stop succeeding. A backup counts once its
 * client has reported that it read the file back. Thread-safe.
 */
public final class BackupWatch {
  /** The link that {@code systemctl enable skep-backup.timer} creates. */
  private static final Path TIMER_LINK =
      Path.of("/etc/systemd/system/timers.target.wants/skep-backup.timer");

  private static final String MAX_AGE_SETTING = "skep.backup.max-age";
  private static final Duration TIMER_MAX_AGE = Duration.ofDays(2);
  private static final String SAVED_PREFIX = "saved ";
  private static final String WATCHED_PREFIX = "watched ";

  private final Path file;
  private final Path timer;
  private final Config settings;

  /** The file's content: when the last backup was saved or, if none was, watching began. */
  private volatile String stateLine;

  public BackupWatch(Path dataDir, Path timer, Config settings, Instant now) {
    this.file = dataDir.resolve("last-backup");
    this.timer = timer;
    this.settings = settings;
    this.stateLine = WATCHED_PREFIX + now;
    try {
      String stored = Files.readString(file).strip();
      var _ = parseTime(stored); // throws if the file is damaged
      this.stateLine = stored;
    } catch (IOException | DateTimeParseException _) {
      store();
    }
  }

  public static BackupWatch ofHost(Path dataDir, Config settings, InstantSource clock) {
    return new BackupWatch(dataDir, TIMER_LINK, settings, clock.instant());
  }

  /** Returns the configured maximum backup age; empty for {@code auto} and {@code off}. */
  public static Optional<Duration> maxAge(Config settings) {
    if (settings.getString(MAX_AGE_SETTING).matches("auto|off|false")) {
      return Optional.empty();
    }
    Duration age = settings.getDuration(MAX_AGE_SETTING);
    if (age.compareTo(Duration.ofSeconds(1)) < 0) {
      throw new IllegalArgumentException(
          "%s: %s (expected: auto, off, or a time such as 8d)"
              .formatted(MAX_AGE_SETTING, settings.getString(MAX_AGE_SETTING)));
    }
    return Optional.of(age);
  }

  public void recordSuccess(Instant now) {
    stateLine = SAVED_PREFIX + now;
    store();
  }

  private void store() {
    try {
      AtomicFile.replace(
          file, (stateLine + "\n").getBytes(StandardCharsets.UTF_8), AtomicFile.PUBLIC);
    } catch (IOException e) {
      LoggerFactory.getLogger(BackupWatch.class)
          .warn("the time of the last backup will be lost at a restart: {}", e.toString());
    }
  }

  public Optional<Instant> lastSaved() {
    return Optional.of(stateLine)
        .filter(line -> line.startsWith(SAVED_PREFIX))
        .map(BackupWatch::parseTime);
  }

  private static Instant parseTime(String line) {
    return Instant.parse(line.substring(line.indexOf(' ') + 1));
  }

  /** Returns a node condition if backups are set up but none has succeeded in time. */
  public Optional<NodeCondition> overdueCondition(Instant now) {
    Optional<Instant> timerEnabledAt =
        settings.getString(MAX_AGE_SETTING).equals("auto") ? timerEnabledAt() : Optional.empty();
    Instant since =
        timerEnabledAt.filter(parseTime(stateLine)::isBefore).orElse(parseTime(stateLine));
    String advice =
        timerEnabledAt.isPresent()
            ? "Run \"journalctl -u skep-backup\" on it."
            : "Check the job that runs \"skep backup\" through it, or change "
                + MAX_AGE_SETTING
                + ".";
    return timerEnabledAt
        .map(_ -> TIMER_MAX_AGE)
        .or(() -> maxAge(settings))
        .filter(age -> since.plus(age).isBefore(now))
        .map(
            _ ->
                NodeCondition.Type.BACKUP_OVERDUE.withMessage(
                    "No backup through this node has succeeded since %s. %s"
                        .formatted(parseTime(stateLine).truncatedTo(ChronoUnit.SECONDS), advice)));
  }

  /** Whether the timer is off, and the settings do not say that backups are made another way. */
  public boolean isUnconfigured() {
    return settings.getString(MAX_AGE_SETTING).equals("auto") && timerEnabledAt().isEmpty();
  }

  private Optional<Instant> timerEnabledAt() {
    try {
      return Optional.of(Files.getLastModifiedTime(timer, LinkOption.NOFOLLOW_LINKS).toInstant());
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
