package io.skep.audit.retention;

import com.typesafe.config.Config;
import io.skep.audit.archive.ArchiveWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings under {@code skep.retention}: how long the events of removed objects are kept.
 *
 * @param age the age at which events of removed objects lose their content; empty for never
 * @param bytes the log size above which the oldest events lose their content; empty for no limit
 * @param maxRefusalAge like {@code age}, for refused commands
 * @param maxRefusals how many refused commands keep their content
 * @param idempotencyTtl how long idempotency keys are remembered; no younger event is removed
 * @param archive where old events go instead of losing their content; empty for no archive
 * @param archiveOff whether the archive is explicitly {@code off}, not just unset
 */
public record RetentionSettings(
    Optional<Duration> age,
    Optional<Long> bytes,
    Optional<Duration> maxRefusalAge,
    int maxRefusals,
    Duration idempotencyTtl,
    Optional<ArchiveWriter> archive,
    boolean archiveOff) {
  private static final String OFF = "off";

  /** The log size limit if only an archive is configured; nearly a million events. */
  private static final long DEFAULT_MAX_BYTES = 256 << 20;

  public RetentionSettings(
      Optional<Duration> age,
      Optional<Long> bytes,
      Optional<Duration> maxRefusalAge,
      int maxRefusals,
      Duration idempotencyTtl) {
    this(age, bytes, maxRefusalAge, maxRefusals, idempotencyTtl, Optional.empty(), false);
  }

  /** Returns the log size above which events move to the archive; empty for no size limit. */
  public Optional<Long> archiveThreshold() {
    return archive.flatMap(
        _ -> bytes.isPresent() || age.isPresent() ? bytes : Optional.of(DEFAULT_MAX_BYTES));
  }

  public static RetentionSettings of(Config skep) {
    Config retention = skep.getConfig("retention");
    return new RetentionSettings(
        isOff(retention, "age") ? Optional.empty() : Optional.of(retention.getDuration("age")),
        isOff(retention, "size") ? Optional.empty() : Optional.of(retention.getBytes("size")),
        isOff(retention, "refused-age")
            ? Optional.empty()
            : Optional.of(retention.getDuration("refused-age")),
        retention.getInt("refused-count"),
        skep.getDuration("api.key-memory"),
        Optional.of(retention.getString("archive"))
            .filter(path -> !path.isEmpty() && !isOff(retention, "archive"))
            .map(
                path ->
                    new ArchiveWriter(
                        Path.of(path), Path.of(retention.getString("archive-recipients")))),
        isOff(retention, "archive"));
  }

  private static boolean isOff(Config retention, String key) {
    return retention.getString(key).equals(OFF) || retention.getString(key).equals("false");
  }
}
