package io.skep.cli.client;

import io.skep.model.input.DurationText;
import java.time.Duration;

/** Parses options that give a lifetime, such as {@code --ttl}. */
public final class Lifetime {
  private Lifetime() {}

  /** Throws {@link CommandFailed} unless the text is a duration of zero or at least a second. */
  public static Duration parse(String option, String text) {
    return DurationText.parse(text)
        .filter(length -> length.isZero() || length.toSeconds() > 0)
        .orElseThrow(
            () ->
                new CommandFailed(
                    option + ": " + text + " (expected: " + DurationText.EXPECTED + ")"));
  }
}
