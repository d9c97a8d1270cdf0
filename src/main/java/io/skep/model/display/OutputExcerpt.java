package io.skep.model.display;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The lines of a failed task's output that are shown if there is no room for all.
 *
 * @param error the last line that names an error, if it lies before {@code tail}, as it does when a
 *     stack trace follows it
 * @param tail the last lines
 */
public record OutputExcerpt(Optional<String> error, List<String> tail) {
  /** Stack frames are indented, and may have these words in their names. */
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
