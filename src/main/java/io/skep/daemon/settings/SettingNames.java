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
  private static final int SHARE = 3;

  private static final Pattern VARIABLE = Pattern.compile("\\$\\{\\??([^}]+)}");

  private SettingNames() {}

  /**
   * Checks the keys. An unknown key outside {@code skep} is only a finding, because it may belong
   * to a library or be a variable of the file.
   *
   * @param own the user's file, unresolved
   * @param known all defaults, including those of libraries
   * @throws ConfigException for an unknown key below {@code skep}
   */
  public static List<Finding> unknown(Config own, Config known) {
    Map<String, ConfigValue> given = new TreeMap<>();
    own.entrySet().forEach(entry -> given.put(entry.getKey(), entry.getValue()));
    String text = own.root().render(ConfigRenderOptions.concise());
    List<Finding> findings = new ArrayList<>();
    given.forEach(
        (key, value) -> {
          if (!known.hasPathOrNull(key) && (isOurs(key) || !isVariable(key, text))) {
            unknown(key, value, known).ifPresent(findings::add);
          }
        });
    return findings;
  }

  private static Optional<Finding> unknown(String key, ConfigValue value, Config known) {
    List<String> path = ConfigUtil.splitPath(key);
    if (!isOurs(key) && known.hasPathOrNull(ConfigUtil.joinPath(path.getFirst()))) {
      return Optional.empty(); // libraries read keys that their defaults do not list
    }
    Optional<String> meant = meant(key.toLowerCase(Locale.ROOT), known);
    String words =
        "unknown key %s (%s)"
            .formatted(
                key, meant.map(each -> "did you mean " + each + "?").orElse("see reference.conf"));
    if (isOurs(key)) {
      throw new ConfigException.Generic(Finding.warning(value, words).text());
    }
    return Optional.of(
        meant.isPresent()
            ? Finding.error(value, words, "it is ignored")
            : Finding.warning(value, words));
  }

  private static boolean isOurs(String key) {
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
  private static Optional<String> meant(String key, Config known) {
    String whole = "skep." + key;
    return known.hasPathOrNull(whole)
        ? Optional.of(whole)
        : known.getConfig("skep").entrySet().stream()
            .map(each -> "skep." + each.getKey())
            .min(Comparator.comparingInt((String each) -> distance(key, each)))
            .filter(each -> distance(key, each) <= key.length() / SHARE);
  }

  private static int distance(String from, String to) {
    int[] row = new int[to.length() + 1];
    for (int j = 0; j <= to.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= from.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= to.length(); j++) {
        int changed = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(changed, Math.min(row[j], row[j - 1]) + 1);
      }
    }
    return row[to.length()];
  }
}
