package io.skep.audit.retention;

import com.typesafe.config.Config;
import io.skep.audit.archive.ArchiveWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * How long the history of objects that are gone is kept. Settings of {@code skep.retention}.
 *
 * @param age events of removed objects lose their content when they are older; empty for never
 * @param bytes the size of the stored events above which the oldest lose it; empty for no limit
 * @param refusedAge the same as {@code age}, for refused commands
 * @param refusedCount how many refused commands keep their content
 * @param keyMemory how long requests with an idempotency key are needed; no younger event is
 *     removed
 * @param archive where old events go, in place of losing their content; empty for nowhere
 * @param endsArchive whether the archive is turned off, and not just unset
 */
public record RetentionSettings(
    Optional<Duration> age,
    Optional<Long> bytes,
    Optional<Duration> refusedAge,
    int refusedCount,
    Duration keyMemory,
    Optional<ArchiveWriter> archive,
    boolean endsArchive) {
  private static final String OFF = "off";

  /** The size of a log with an archive and no limit; nearly a million events. */
  private static final long USUAL_BYTES = 256 << 20;

  /** Settings without an archive. */
  public RetentionSettings(
      Optional<Duration> age,
      Optional<Long> bytes,
      Optional<Duration> refusedAge,
      int refusedCount,
      Duration keyMemory) {
    this(age, bytes, refusedAge, refusedCount, keyMemory, Optional.empty(), false);
  }

  /** Returns the size above which events move to the archive; empty if they never do by size. */
  public Optional<Long> liveBytes() {
    return archive.flatMap(
        _ -> bytes.isPresent() || age.isPresent() ? bytes : Optional.of(USUAL_BYTES));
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
