package io.skep.diagnosis.health;

import com.typesafe.config.Config;
import io.skep.files.AtomicFile;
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
  private static final Path TIMER =
      Path.of("/etc/systemd/system/timers.target.wants/skep-backup.timer");

  private static final String SETTING = "skep.backup.max-age";
  private static final Duration TIMER_MAX_AGE = Duration.ofDays(2);
  private static final String SAVED = "saved ";
  private static final String WATCHED = "watched ";

  private final Path file;
  private final Path timer;
  private final Config settings;

  /** The file's content: when the last backup was saved or, if none was, watching began. */
  private volatile String last;

  /** Loads the time of the last backup from the data directory. */
  public BackupWatch(Path dataDir, Path timer, Config settings, Instant now) {
    this.file = dataDir.resolve("last-backup");
    this.timer = timer;
    this.settings = settings;
    this.last = WATCHED + now;
    try {
      String stored = Files.readString(file).strip();
      var _ = time(stored);
      this.last = stored;
    } catch (IOException | DateTimeParseException _) {
      store();
    }
  }

  /** Creates a watch with the default path of the systemd timer. */
  public static BackupWatch ofHost(Path dataDir, Config settings, InstantSource clock) {
    return new BackupWatch(dataDir, TIMER, settings, clock.instant());
  }

  /** Returns the configured maximum backup age; empty for {@code auto} and {@code off}. */
  public static Optional<Duration> maxAge(Config settings) {
    if (settings.getString(SETTING).matches("auto|off|false")) {
      return Optional.empty();
    }
    Duration age = settings.getDuration(SETTING);
    if (age.compareTo(Duration.ofSeconds(1)) < 0) {
      throw new IllegalArgumentException(
          "%s: %s (expected: auto, off, or a time such as 8d)"
              .formatted(SETTING, settings.getString(SETTING)));
    }
    return Optional.of(age);
  }

  public void saved(Instant now) {
    last = SAVED + now;
    store();
  }

  private void store() {
    try {
      AtomicFile.replace(file, (last + "\n").getBytes(StandardCharsets.UTF_8), AtomicFile.PUBLIC);
    } catch (IOException e) {
      LoggerFactory.getLogger(BackupWatch.class)
          .warn("the time of the last backup will be lost at a restart: {}", e.toString());
    }
  }

  public Optional<Instant> lastSaved() {
    return Optional.of(last).filter(line -> line.startsWith(SAVED)).map(BackupWatch::time);
  }

  private static Instant time(String line) {
    return Instant.parse(line.substring(line.indexOf(' ') + 1));
  }

  /** Returns a node condition if backups are set up but none has succeeded in time. */
  public Optional<NodeCondition> overdue(Instant now) {
    Optional<Instant> enabled =
        settings.getString(SETTING).equals("auto") ? enabled() : Optional.empty();
    Instant since = enabled.filter(time(last)::isBefore).orElse(time(last));
    String advice =
        enabled.isPresent()
            ? "Run \"journalctl -u skep-backup\" on it."
            : "Check the job that runs \"skep backup\" through it, or change " + SETTING + ".";
    return enabled
        .map(_ -> TIMER_MAX_AGE)
        .or(() -> maxAge(settings))
        .filter(age -> since.plus(age).isBefore(now))
        .map(
            _ ->
                NodeCondition.Type.BACKUP_OVERDUE.because(
                    "No backup through this node has succeeded since %s. %s"
                        .formatted(time(last).truncatedTo(ChronoUnit.SECONDS), advice)));
  }

  private Optional<Instant> enabled() {
    try {
      return Optional.of(Files.getLastModifiedTime(timer, LinkOption.NOFOLLOW_LINKS).toInstant());
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
