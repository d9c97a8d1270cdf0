package io.skep.daemon.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Checks the values of Skep's settings, and replaces those that a daemon must not use. */
public final class SettingValues {
  private static final String AGE = "skep.retention.age";
  private static final String ARCHIVE = "skep.retention.archive";
  private static final String SIZE = "skep.retention.size";
  private static final String IDEMPOTENCY_KEY_TTL = "skep.api.key-memory";

  /** The retention limits, which permanently erase recorded events if set too low by mistake. */
  private static final Set<String> HISTORY_LIMITS =
      Set.of(AGE, SIZE, "skep.retention.refused-age", "skep.trail.ttl");

  private static final String LIMIT_IGNORED = "the limit is ignored and removes nothing";
  private static final long MIB = 1 << 20;
  private static final Pattern WITHOUT_UNIT = Pattern.compile(".*[\\d.][\\s\\p{Z}]*");
  private static final Pattern WITH_UNIT_M = Pattern.compile(".*[\\d.][\\s\\p{Z}]*m[\\s\\p{Z}]*");
  private static final Pattern CURLY_QUOTES = Pattern.compile("[\u2018-\u201e]");

  /** The checked settings, in which each value with an error has been replaced. */
  public record Checked(Config config, List<Finding> findings) {}

  private final Config defaults;
  private final List<Finding> findings = new ArrayList<>();
  private Config config;

  private SettingValues(Config config, Config defaults) {
    this.config = config;
    this.defaults = defaults;
  }

  /** Checks the resolved config's non-default values; a wrong type throws ConfigException. */
  public static Checked of(Config config, Config defaults) {
    SettingValues values = new SettingValues(config, defaults);
    defaults.withOnlyPath("skep").entrySet().stream()
        .map(Map.Entry::getKey)
        .filter(key -> !config.getValue(key).equals(defaults.getValue(key)))
        .sorted()
        .forEach(values::check);
    return new Checked(values.config, List.copyOf(values.findings));
  }

  private void check(String key) {
    if (ValueKind.isOff(config, key)) {
      return;
    }
    ValueKind kind = ValueKind.of(key, defaults.getValue(key));
    switch (kind) {
      case DURATION -> checkAmount(key, kind, config.getDuration(key, TimeUnit.MILLISECONDS));
      case SIZE -> checkAmount(key, kind, config.getBytes(key));
      case COUNT -> checkAmount(key, kind, config.getLong(key));
      case ON_OFF -> config.getBoolean(key); // only checks the type
      case LIST -> config.getStringList(key).forEach(each -> checkText(key, each));
      case TEXT -> checkText(key, config.getString(key));
    }
  }

  private void checkText(String key, String text) {
    if (CURLY_QUOTES.matcher(text).find() || text.matches("'.*'")) {
      warn(key, "has quotation marks that count as part of the value (expected: \"...\")");
    } else if (key.equals(ARCHIVE) && hasArchive() && !text.startsWith("/")) {
      warn(
          key,
          "is no absolute path, so no history is archived or removed (expected: such as /var/lib/skep-archive)");
    }
  }

  private boolean hasArchive() {
    return !config.getString(ARCHIVE).isEmpty() && !ValueKind.isOff(config, ARCHIVE);
  }

  private void checkAmount(String key, ValueKind kind, long amount) {
    boolean hasNoUnit =
        kind != ValueKind.COUNT && WITHOUT_UNIT.matcher(config.getString(key)).matches();
    Range range = Range.of(key).orElse(new Range(Long.MIN_VALUE, Long.MAX_VALUE));
    boolean isHistoryLimit = HISTORY_LIMITS.contains(key);
    if (hasNoUnit && isHistoryLimit) {
      String example = kind == ValueKind.SIZE ? "10 GiB" : "365d";
      resetToDefault(
          key, "has no unit (expected: off, or a value such as " + example + ")", LIMIT_IGNORED);
    } else if (hasNoUnit
        && kind == ValueKind.SIZE
        && key.startsWith("skep.limits.")
        && amount > 0
        && amount < MIB) {
      resetToDefault(
          key,
          "has no unit, and would refuse nearly everything (expected: a value such as 512 MiB)",
          "the default applies");
    } else if (amount < range.min()) {
      String min = (isHistoryLimit ? "off, or " : "") + "at least " + format(kind, range.min());
      String defaultApplies = "the default of " + defaults.getString(key) + " applies";
      resetToDefault(
          key,
          "is too small (expected: " + min + ")",
          isHistoryLimit ? LIMIT_IGNORED : defaultApplies);
    } else if (amount > range.max()) {
      String max = format(kind, range.max());
      replace(
          key,
          "is too large (expected: at most " + max + ")",
          max + " applies",
          ConfigValueFactory.fromAnyRef(max));
    } else if (hasNoUnit && amount != 0) {
      String unit = kind == ValueKind.SIZE ? "bytes" : "milliseconds";
      warn(key, "has no unit, so it means " + unit + " (expected: a value with a unit)");
    } else if (isHistoryLimit) {
      checkHistoryLimit(key, kind, amount);
    }
  }

  /** Checks a history limit for a unit that is probably not the intended one. */
  private void checkHistoryLimit(String key, ValueKind kind, long amount) {
    if (kind == ValueKind.SIZE) {
      if (amount < MIB) {
        warn(key, "keeps next to no history (expected: at least 1 MiB)");
      }
      return;
    }
    boolean inMinutes = WITH_UNIT_M.matcher(config.getString(key)).matches();
    String minutesMessage =
        "means minutes, not months (expected: days such as 180d, or \"minutes\")";
    boolean belowKeyTtl =
        key.equals(AGE)
            && !hasArchive()
            && amount < config.getDuration(IDEMPOTENCY_KEY_TTL, TimeUnit.MILLISECONDS);
    if (inMinutes && belowKeyTtl) {
      resetToDefault(key, minutesMessage, LIMIT_IGNORED);
    } else if (inMinutes) {
      warn(key, minutesMessage);
    } else if (belowKeyTtl) {
      warn(
          key,
          "is below %s, so the history is kept for %s (expected: at least that)"
              .formatted(IDEMPOTENCY_KEY_TTL, config.getString(IDEMPOTENCY_KEY_TTL)));
    }
  }

  private static String format(ValueKind kind, long amount) {
    if (kind != ValueKind.DURATION) {
      return amount + (kind == ValueKind.SIZE ? " B" : "");
    }
    Duration time = Duration.ofMillis(amount);
    if (time.toHours() == 0) {
      return amount + "ms";
    }
    return time.toDays() == 0 ? time.toHours() + "h" : time.toDays() + "d";
  }

  private void warn(String key, String message) {
    findings.add(Finding.warning(config.getValue(key), describe(key) + message));
  }

  private void resetToDefault(String key, String message, String consequence) {
    replace(key, message, consequence, defaults.getValue(key));
  }

  private void replace(String key, String message, String consequence, ConfigValue replacement) {
    findings.add(Finding.error(config.getValue(key), describe(key) + message, consequence));
    config = config.withValue(key, replacement);
  }

  private String describe(String key) {
    return key + " = " + config.getValue(key).unwrapped() + " ";
  }
}
