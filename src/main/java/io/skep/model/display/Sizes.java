package io.skep.model.display;

import java.util.Locale;

/** Formats byte counts for people to read. */
public final class Sizes {
  private static final String PREFIXES = "KMGTPE";

  private Sizes() {}

  /** Returns a rounded size, such as {@code 1.5 GiB} or {@code 12 B}. */
  public static String text(long bytes) {
    int power = bytes < 1024 ? 0 : (63 - Long.numberOfLeadingZeros(bytes)) / 10;
    return power == 0
        ? bytes + " B"
        : String.format(
            Locale.ROOT, "%.1f %ciB", bytes / Math.pow(1024, power), PREFIXES.charAt(power - 1));
  }
}
