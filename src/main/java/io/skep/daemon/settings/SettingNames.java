package io.skep.daemon.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Finds unknown keys in the settings, and suggests the correct ones. */
public final class SettingNames {
  /** A suggestion may differ from the unknown key in at most one third of the letters. */
  private static final int LETTERS_PER_TYPO = 3;

  private static final Pattern VARIABLE = Pattern.compile("\\$\\{\\??([^}]+)}");

  private SettingNames() {}

  /**
   * Reports the keys of the user's unresolved file that are not among the {@code known} defaults.
   * An unknown key below {@code skep} throws {@link ConfigException}; any other does not, because
   * it may belong to a library or be a variable of the file.
   */
  public static List<Finding> findUnknown(Config userConfig, Config known) {
    Map<String, ConfigValue> entries = new TreeMap<>();
    userConfig.entrySet().forEach(entry -> entries.put(entry.getKey(), entry.getValue()));
    String text = userConfig.root().render(ConfigRenderOptions.concise());
    List<Finding> findings = new ArrayList<>();
    entries.forEach(
        (key, value) -> {
          if (!known.hasPathOrNull(key) && (isSkepKey(key) || !isVariable(key, text))) {
            checkUnknownKey(key, value, known).ifPresent(findings::add);
          }
        });
    return findings;
  }

  private static Optional<Finding> checkUnknownKey(String key, ConfigValue value, Config known) {
    List<String> path = ConfigUtil.splitPath(key);
    if (!isSkepKey(key) && known.hasPathOrNull(ConfigUtil.joinPath(path.getFirst()))) {
      return Optional.empty(); // libraries read keys that their defaults do not list
    }
    Optional<String> suggestion = suggest(key.toLowerCase(Locale.ROOT), known);
    String message =
        "unknown key %s (%s)"
            .formatted(
                key,
                suggestion.map(each -> "did you mean " + each + "?").orElse("see reference.conf"));
    if (isSkepKey(key)) {
      throw new ConfigException.Generic(Finding.warning(value, message).text());
    }
    return Optional.of(
        suggestion.isPresent()
            ? Finding.error(value, message, "it is ignored")
            : Finding.warning(value, message));
  }

  private static boolean isSkepKey(String key) {
    return key.startsWith("skep.");
  }

  /** Whether the file uses this key, or an enclosing block, in a substitution. */
  private static boolean isVariable(String key, String text) {
    return VARIABLE
        .matcher(text)
        .results()
        .anyMatch(use -> (key + ".").startsWith(use.group(1) + "."));
  }

  /** The most similar known key; tries the likeliest mistake, a missing prefix, first. */
  private static Optional<String> suggest(String key, Config known) {
    String prefixed = "skep." + key;
    return known.hasPathOrNull(prefixed)
        ? Optional.of(prefixed)
        : known.getConfig("skep").entrySet().stream()
            .map(each -> "skep." + each.getKey())
            .min(Comparator.comparingInt((String each) -> levenshteinDistance(key, each)))
            .filter(each -> levenshteinDistance(key, each) <= key.length() / LETTERS_PER_TYPO);
  }

  private static int levenshteinDistance(String from, String to) {
    int[] row = new int[to.length() + 1];
    for (int j = 0; j <= to.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= from.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= to.length(); j++) {
        int substitution = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(substitution, Math.min(row[j], row[j - 1]) + 1);
      }
    }
    return row[to.length()];
  }
}
