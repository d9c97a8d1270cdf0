package io.skep.model.display;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A short excerpt of a failed task's output, for places that cannot show all of it.
 *
 * @param error the last error line if it precedes {@code tail}, as when a stack trace follows it
 * @param tail the last lines
 */
public record OutputExcerpt(Optional<String> error, List<String> tail) {
  /** Matches an error line. Skips indented lines, because stack frames may contain the words. */
  private static final Pattern ERROR =
      Pattern.compile("^(?!\\s).*?((Error|Exception)\\b|\\b(?i:error|fatal|panic|panicked)\\b)");

  /** Chooses at most {@code maxLines} lines. */
  public static OutputExcerpt of(List<String> lines, int maxLines) {
    int start = Math.max(0, lines.size() - maxLines);
    int error = lines.size() - 1;
    while (error >= 0 && !ERROR.matcher(lines.get(error)).find()) {
      error--;
    }
    return error < 0 || error >= start
        ? new OutputExcerpt(Optional.empty(), lines.subList(start, lines.size()))
        : new OutputExcerpt(Optional.of(lines.get(error)), lines.subList(start + 1, lines.size()));
  }
}
