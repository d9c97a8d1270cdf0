package io.skep.access;

import java.util.regex.Pattern;

/** Matches volume names against the patterns of access rules, such as {@code shop_*}. */
final class VolumeNames {
  /** The pseudo-label by which rules match a volume. Real labels are ignored: users set them. */
  static final String NAME_LABEL = "name";

  /**
   * What the wildcard may match. Excludes slashes, and templates that could expand to one, because
   * a volume driver may treat the name as a path.
   */
  private static final Pattern WILDCARD_TEXT =
      Pattern.compile(
          "(?:[\\w.*-]++|\\{\\{ *\\.(?:Task\\.(?:Slot|ID|Name)|Service\\.(?:Name|ID)"
              + "|Node\\.(?:ID|Hostname)) *}})*+");

  private VolumeNames() {}

  static boolean matchesWildcard(String name, String pattern) {
    int prefixLength = pattern.length() - 1;
    return pattern.endsWith("*")
        && name.startsWith(pattern.substring(0, prefixLength))
        && WILDCARD_TEXT.matcher(name.substring(prefixLength)).matches();
  }

  /** Whether the text is a usable pattern: not empty, and with a wildcard only at its end. */
  static boolean isPattern(String text) {
    return !text.isEmpty() && !text.substring(0, text.length() - 1).contains("*");
  }
}
