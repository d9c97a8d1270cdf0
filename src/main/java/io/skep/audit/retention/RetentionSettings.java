package io.skep.audit.retention;

import com.typesafe.config.Config;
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
 */
public record RetentionSettings(
    Optional<Duration> age,
    Optional<Long> bytes,
    Optional<Duration> refusedAge,
    int refusedCount,
    Duration keyMemory) {
  private static final String OFF = "off";

  public static RetentionSettings of(Config skep) {
    Config retention = skep.getConfig("retention");
    return new RetentionSettings(
        isOff(retention, "age") ? Optional.empty() : Optional.of(retention.getDuration("age")),
        isOff(retention, "size") ? Optional.empty() : Optional.of(retention.getBytes("size")),
        isOff(retention, "refused-age")
            ? Optional.empty()
            : Optional.of(retention.getDuration("refused-age")),
        retention.getInt("refused-count"),
        skep.getDuration("api.key-memory"));
  }

  private static boolean isOff(Config retention, String key) {
    return retention.getString(key).equals(OFF) || retention.getString(key).equals("false");
  }
}
