package io.skep.agent.image;

import com.typesafe.config.Config;
import io.skep.model.image.CleanupRule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings of {@code skep.image-cleanup}.
 *
 * @param rule the disk usage, in percent, above which a cleanup starts and below which it ends
 * @param path a directory on the disk that holds the images; empty to detect it
 */
public record ImageCleanupSettings(
    boolean enabled, CleanupRule rule, int keepPerService, Duration interval, Optional<Path> path) {
  private static final String SECTION = "skep.image-cleanup";

  public static ImageCleanupSettings of(Config config) {
    Config section = config.getConfig(SECTION);
    int high = readPositiveInt(section, "high-percent", 99, "");
    int low = readPositiveInt(section, "low-percent", high, ", which is high-percent");
    String path = section.getString("path");
    require(path.isEmpty() || path.startsWith("/"), section, "path", "an absolute path");
    return new ImageCleanupSettings(
        section.getBoolean("enabled"),
        new CleanupRule(high, low),
        readPositiveInt(section, "keep", CleanupRule.MAX_KEPT_IMAGES, ""),
        section.getDuration("interval"),
        path.isEmpty() ? Optional.empty() : Optional.of(Path.of(path)));
  }

  private static int readPositiveInt(Config section, String key, int max, String remark) {
    double value = section.getDouble(key);
    require(
        value >= 1 && value <= max && value == Math.rint(value),
        section,
        key,
        "a whole number from 1 to " + max + remark);
    return (int) value;
  }

  private static void require(boolean condition, Config section, String key, String expected) {
    if (!condition) {
      throw new IllegalArgumentException(
          "%s.%s: %s (expected: %s)".formatted(SECTION, key, section.getString(key), expected));
    }
  }
}
