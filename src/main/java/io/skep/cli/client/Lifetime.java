package io.skep.cli.client;

import io.skep.model.input.DurationText;
import java.time.Duration;

/** How long something lasts, as options take it. */
public final class Lifetime {
  private Lifetime() {}

  /** Parses a duration; throws {@link CommandFailed} if the text is none, or below a second. */
  public static Duration of(String option, String text) {
    return DurationText.parse(text)
        .filter(length -> length.isZero() || length.toSeconds() > 0)
        .orElseThrow(
            () ->
                new CommandFailed(
                    option + ": " + text + " (expected: " + DurationText.EXPECTED + ")"));
  }
}
