package io.skep.access;

import java.util.regex.Pattern;

/** Matches the names of volumes with patterns such as {@code shop_*}. */
final class VolumeNames {
  /** The one label by which rules know a volume. Its own labels are whatever a user claims. */
  static final String LABEL = "name";

  /**
   * What a star stands for. A driver may take a name for a path, so it is nothing that has a slash,
   * nor a template that could make one.
   */
  private static final Pattern REST =
      Pattern.compile(
          "(?:[\\w.*-]++|\\{\\{ *\\.(?:Task\\.(?:Slot|ID|Name)|Service\\.(?:Name|ID)"
              + "|Node\\.(?:ID|Hostname)) *}})*+");

  private VolumeNames() {}

  static boolean fits(String name, String pattern) {
    int stem = pattern.length() - 1;
    return pattern.endsWith("*")
        && name.startsWith(pattern.substring(0, stem))
        && REST.matcher(name.substring(stem)).matches();
  }

  /** Whether any name can fit. */
  static boolean isPattern(String text) {
    return !text.isEmpty() && !text.substring(0, text.length() - 1).contains("*");
  }
}
