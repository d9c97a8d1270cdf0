package io.skep.daemon.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import java.util.Map;
import java.util.Set;

/** The type of a setting, inferred from its default so that new settings need no entry here. */
enum ValueKind {
  DURATION,
  SIZE,
  COUNT,
  ON_OFF,
  LIST,
  TEXT;

  /** The settings that can be {@code off}, each with the type of its other values. */
  private static final Map<String, ValueKind> TYPE_UNLESS_OFF =
      Map.of(
          "skep.retention.age", DURATION,
          "skep.retention.archive", TEXT,
          "skep.retention.refused-age", DURATION,
          "skep.retention.size", SIZE,
          "skep.trail.ttl", DURATION,
          "skep.nodes.quiet", DURATION);

  private static final Set<String> OFF_VALUES = Set.of("off", "false");

  static ValueKind of(String key, ConfigValue defaultValue) {
    String text = String.valueOf(defaultValue.unwrapped());
    return switch (defaultValue.valueType()) {
      case NUMBER -> defaultValue.unwrapped() instanceof Double ? TEXT : COUNT;
      case LIST -> LIST;
      case BOOLEAN -> ON_OFF;
      case STRING, OBJECT, NULL -> {
        if (text.matches("\\d+ ?(ms|s|m|h|d)")) {
          yield DURATION;
        }
        if (text.matches("\\d+ ?([KMG]i)?B")) {
          yield SIZE;
        }
        yield key.equals("skep.metrics.nodes-by-state")
            ? ON_OFF
            : TYPE_UNLESS_OFF.getOrDefault(key, TEXT);
      }
    };
  }

  /** Whether this setting can be turned off, and is. */
  static boolean isOff(Config config, String key) {
    return TYPE_UNLESS_OFF.containsKey(key) && OFF_VALUES.contains(config.getString(key));
  }
}
