package io.skep.daemon.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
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
  private static final String KEY_MEMORY = "skep.api.key-memory";

  /** The limits that permanently erase history if they are set too low by mistake. */
  private static final Set<String> OF_HISTORY =
      Set.of(AGE, SIZE, "skep.retention.refused-age", "skep.trail.ttl");

  private static final String KEPT = "the limit is ignored and removes nothing";
  private static final long MIB = 1 << 20;
  private static final Pattern BARE = Pattern.compile(".*[\\d.][\\s\\p{Z}]*");
  private static final Pattern IN_M = Pattern.compile(".*[\\d.][\\s\\p{Z}]*m[\\s\\p{Z}]*");
  private static final Pattern CURLY_QUOTES = Pattern.compile("[\u2018-\u201e]");

  /** The checked settings, in which each value with an error has been replaced. */
  public record Usable(Config all, List<Finding> findings) {}

  private final Config defaults;
  private final List<Finding> findings = new ArrayList<>();
  private Config all;

  private SettingValues(Config all, Config defaults) {
    this.all = all;
    this.defaults = defaults;
  }

  /**
   * Checks each non-default value of the resolved config.
   *
   * @throws ConfigException if a value has the wrong type, with its line
   */
  public static Usable of(Config all, Config defaults) {
    SettingValues values = new SettingValues(all, defaults);
    defaults.withOnlyPath("skep").entrySet().stream()
        .map(Map.Entry::getKey)
        .filter(key -> !all.getValue(key).equals(defaults.getValue(key)))
        .sorted()
        .forEach(values::check);
    return new Usable(values.all, List.copyOf(values.findings));
  }

  private void check(String key) {
    if (ValueKind.isOff(all, key)) {
      return;
    }
    ValueKind kind = ValueKind.of(key, defaults.getValue(key));
    switch (kind) {
      case DURATION -> amount(key, kind, all.getDuration(key, TimeUnit.MILLISECONDS));
      case SIZE -> amount(key, kind, all.getBytes(key));
      case COUNT -> amount(key, kind, all.getLong(key));
      case SWITCH -> all.getBoolean(key);
      case LIST -> all.getStringList(key).forEach(each -> text(key, each));
      case TEXT -> text(key, all.getString(key));
    }
  }

  private void text(String key, String text) {
    if (CURLY_QUOTES.matcher(text).find() || text.matches("'.*'")) {
      warn(key, "has quotation marks that count as part of the value (expected: \"...\")");
    } else if (key.equals(ARCHIVE) && hasArchive() && !text.startsWith("/")) {
      warn(
          key,
          "is no absolute path, so no history is archived or removed (expected: such as /var/lib/skep-archive)");
    }
  }

  private boolean hasArchive() {
    return !all.getString(ARCHIVE).isEmpty() && !ValueKind.isOff(all, ARCHIVE);
  }

  private void amount(String key, ValueKind kind, long amount) {
    boolean bare = kind != ValueKind.COUNT && BARE.matcher(all.getString(key)).matches();
    Range range = Range.of(key).orElse(new Range(Long.MIN_VALUE, Long.MAX_VALUE));
    boolean ofHistory = OF_HISTORY.contains(key);
    if (bare && ofHistory) {
      String example = kind == ValueKind.SIZE ? "10 GiB" : "365d";
      refuse(key, "has no unit (expected: off, or a value such as " + example + ")", KEPT);
    } else if (bare
        && kind == ValueKind.SIZE
        && key.startsWith("skep.limits.")
        && amount > 0
        && amount < MIB) {
      refuse(
          key,
          "has no unit, and would refuse nearly everything (expected: a value such as 512 MiB)",
          "the default applies");
    } else if (amount < range.least()) {
      String least = (ofHistory ? "off, or " : "") + "at least " + words(kind, range.least());
      String usual = "the default of " + defaults.getString(key) + " applies";
      refuse(key, "is too small (expected: " + least + ")", ofHistory ? KEPT : usual);
    } else if (amount > range.most()) {
      String most = words(kind, range.most());
      replace(
          key,
          "is too large (expected: at most " + most + ")",
          most + " applies",
          ConfigValueFactory.fromAnyRef(most));
    } else if (bare && amount != 0) {
      String unit = kind == ValueKind.SIZE ? "bytes" : "milliseconds";
      warn(key, "has no unit, so it means " + unit + " (expected: a value with a unit)");
    } else if (ofHistory) {
      history(key, kind, amount);
    }
  }

  /** Checks a history limit for a unit that is probably not the intended one. */
  private void history(String key, ValueKind kind, long amount) {
    if (kind == ValueKind.SIZE) {
      if (amount < MIB) {
        warn(key, "keeps next to no history (expected: at least 1 MiB)");
      }
      return;
    }
    boolean inMinutes = IN_M.matcher(all.getString(key)).matches();
    String minutes = "means minutes, not months (expected: days such as 180d, or \"minutes\")";
    boolean belowKeys =
        key.equals(AGE)
            && !hasArchive()
            && amount < all.getDuration(KEY_MEMORY, TimeUnit.MILLISECONDS);
    if (inMinutes && belowKeys) {
      refuse(key, minutes, KEPT);
    } else if (inMinutes) {
      warn(key, minutes);
    } else if (belowKeys) {
      warn(
          key,
          "is below %s, so the history is kept for %s (expected: at least that)"
              .formatted(KEY_MEMORY, all.getString(KEY_MEMORY)));
    }
  }

  private static String words(ValueKind kind, long amount) {
    if (kind != ValueKind.DURATION) {
      return amount + (kind == ValueKind.SIZE ? " B" : "");
    }
    Duration time = Duration.ofMillis(amount);
    if (time.toHours() == 0) {
      return amount + "ms";
    }
    return time.toDays() == 0 ? time.toHours() + "h" : time.toDays() + "d";
  }

  private void warn(String key, String words) {
    findings.add(Finding.warning(all.getValue(key), line(key) + words));
  }

  private void refuse(String key, String words, String instead) {
    replace(key, words, instead, defaults.getValue(key));
  }

  private void replace(String key, String words, String instead, ConfigValue other) {
    findings.add(Finding.error(all.getValue(key), line(key) + words, instead));
    all = all.withValue(key, other);
  }

  private String line(String key) {
    return key + " = " + all.getValue(key).unwrapped() + " ";
  }
}
