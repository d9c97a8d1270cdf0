package io.skep.agent.image;

import com.typesafe.config.Config;
import io.skep.model.image.CleanupRule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings of {@code skep.image-cleanup}.
 *
 * @param keep how many distinct images to retain for each service
 * @param path a directory on the disk that holds the images; empty to detect it
 */
public record CleanupSettings(
    boolean enabled, CleanupRule rule, int keep, Duration interval, Optional<Path> path) {
  private static final String SECTION = "skep.image-cleanup";

  /** Reads the settings; throws {@link IllegalArgumentException} for an invalid value. */
  public static CleanupSettings of(Config all) {
    Config own = all.getConfig(SECTION);
    int high = count(own, "high-percent", 99, "");
    int low = count(own, "low-percent", high, ", which is high-percent");
    String path = own.getString("path");
    require(path.isEmpty() || path.startsWith("/"), own, "path", "an absolute path");
    return new CleanupSettings(
        own.getBoolean("enabled"),
        new CleanupRule(high, low),
        count(own, "keep", CleanupRule.MOST_KEPT, ""),
        own.getDuration("interval"),
        path.isEmpty() ? Optional.empty() : Optional.of(Path.of(path)));
  }

  private static int count(Config own, String key, int most, String remark) {
    double value = own.getDouble(key);
    require(
        value >= 1 && value <= most && value == Math.rint(value),
        own,
        key,
        "a whole number from 1 to " + most + remark);
    return (int) value;
  }

  private static void require(boolean holds, Config own, String key, String expected) {
    if (!holds) {
      throw new IllegalArgumentException(
          "%s.%s: %s (expected: %s)".formatted(SECTION, key, own.getString(key), expected));
    }
  }
}
