package io.skep.protocol;

import io.skep.model.display.PlainText;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The last output of a failed task, as plain text of a bounded size. The constructors sanitize and
 * truncate, so that a manager need not trust what a node sends.
 *
 * @param lines the oldest first
 * @param cut whether earlier lines are left out
 * @param healthCheck the output of the task's health check, if that was failing
 * @param note why the output is unavailable; null if the task simply wrote nothing
 */
public record TaskOutput(
    List<Line> lines, boolean cut, @Nullable String healthCheck, @Nullable String note) {
  public static final int MAX_LINES = 50;

  /** The limit for the text of all lines together, in UTF-8. */
  public static final int MAX_BYTES = 8192;

  /** In code points; also limits a health check's output and a note. */
  public static final int MAX_LINE_LENGTH = 1000;

  private static final Pattern COLORS = Pattern.compile("\\e\\[[0-9;]{0,40}m");
  private static final Pattern CONTROLS = Pattern.compile("[\\p{Cc}\\p{Cs}&&[^\\t\\n]]");

  /** A line without its line break. */
  public record Line(Instant time, boolean stderr, String text) {
    public Line {
      text = sanitize(text).replace('\n', '\uFFFD');
    }
  }

  /** Keeps the last lines that fit. */
  public TaskOutput {
    Deque<Line> fitting = new ArrayDeque<>();
    int bytes = 0;
    for (Line line : lines.reversed()) {
      bytes += line.text().getBytes(StandardCharsets.UTF_8).length;
      if (bytes > MAX_BYTES || fitting.size() == MAX_LINES) {
        cut = true;
        break;
      }
      fitting.addFirst(line);
    }
    lines = List.copyOf(fitting);
    healthCheck = healthCheck == null ? null : sanitize(healthCheck.replace("\r\n", "\n"));
    note = note == null ? null : sanitize(note);
  }

  /** Returns an output without lines; the note says why they are unavailable. */
  public static TaskOutput missing(String note) {
    return new TaskOutput(List.of(), false, null, note);
  }

  /** Cleans and truncates. Must be idempotent, because managers compare their copies. */
  private static String sanitize(String text) {
    String cleaned = CONTROLS.matcher(COLORS.matcher(text).replaceAll("")).replaceAll("\uFFFD");
    return PlainText.shortened(cleaned, MAX_LINE_LENGTH);
  }

  /** Leaves out the text, which may hold passwords. */
  @Override
  public String toString() {
    return "TaskOutput[" + lines.size() + " lines]";
  }
}
