package io.skep.cli.client;

import java.time.Duration;

/** How long something lasts, as options take it. */
public final class Lifetime {
  private Lifetime() {}

  /**
   * Parses a number followed by s, m, h or d; throws {@link CommandFailed} if the text is invalid.
   */
  public static Duration of(String option, String text) {
    if (!text.matches("[0-9]{1,9}[smhd]")) {
      throw new CommandFailed(option + ": " + text + " (expected: such as 30m, 1h, 7d)");
    }
    long number = Long.parseLong(text.substring(0, text.length() - 1));
    return switch (text.charAt(text.length() - 1)) {
      case 's' -> Duration.ofSeconds(number);
      case 'm' -> Duration.ofMinutes(number);
      case 'h' -> Duration.ofHours(number);
      default -> Duration.ofDays(number);
    };
  }
}
