package io.skep.cli.logs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the response of {@code GET /services/{id}/logs} with timestamps and details.
 *
 * @param slotNames maps a task ID to the name of its slot, such as {@code shop_web.1}
 * @param errors receives the reasons why the log is incomplete
 */
record LogReader(
    UnaryOperator<String> slotNames, Consumer<LogLine> lines, Consumer<String> errors) {
  /** Far more than the 16 KiB at which an engine splits lines. */
  static final int MAX_LINE_BYTES = 1 << 20;

  private static final int STDERR = 2;
  private static final String ERROR_PREFIX = "Error grabbing logs: ";
  private static final Pattern LINE =
      Pattern.compile(
          "(\\d{4}-\\S{1,35}) \\S*?com\\.docker\\.swarm\\.task\\.id=(\\w+)\\S* (.*)",
          Pattern.DOTALL);

  /** Reads the log of a service without a TTY, in which each line is a frame. */
  void readFrames(InputStream body) throws IOException {
    DataInputStream in = new DataInputStream(new BufferedInputStream(body));
    for (int stream = in.read(); stream >= 0; stream = in.read()) {
      in.skipNBytes(3);
      int size = in.readInt();
      String frame = new String(in.readNBytes(Math.clamp(size, 0, MAX_LINE_BYTES)), UTF_8);
      in.skipNBytes(Math.max(0, size - MAX_LINE_BYTES));
      parse(frame, stream == STDERR).ifPresentOrElse(this::emit, () -> reportError(frame));
    }
  }

  /** Reads the log of a service with a TTY, which has neither frames nor a standard error. */
  void readText(InputStream body) throws IOException {
    InputStream in = new BufferedInputStream(body);
    LogLine last = null;
    for (String text = nextLine(in); !text.isEmpty(); text = nextLine(in)) {
      LogLine line = parse(text, false).orElse(null);
      if (line != null) {
        last = line;
        emit(line);
      } else if (last == null || text.startsWith(ERROR_PREFIX)) {
        last = null; // The errors come last, and may take several lines.
        reportError(text);
      } else {
        emit(new LogLine(last.time(), last.slot(), false, text));
      }
    }
  }

  private static String nextLine(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int each = in.read(); each >= 0; each = in.read()) {
      line.write(each);
      if (each == '\n' || line.size() >= MAX_LINE_BYTES) {
        break;
      }
    }
    return line.toString(UTF_8);
  }

  private Optional<LogLine> parse(String text, boolean isStderr) {
    Matcher parts = LINE.matcher(text);
    try {
      return parts.matches()
          ? Optional.of(
              new LogLine(
                  Instant.parse(parts.group(1)),
                  slotNames.apply(parts.group(2)),
                  isStderr,
                  parts.group(3)))
          : Optional.empty();
    } catch (DateTimeParseException _) {
      return Optional.empty();
    }
  }

  private void emit(LogLine line) {
    String text = line.text();
    int end = text.endsWith("\r\n") ? 2 : text.endsWith("\n") ? 1 : 0;
    lines.accept(
        new LogLine(
            line.time(), line.slot(), line.isStderr(), text.substring(0, text.length() - end)));
  }

  private void reportError(String text) {
    text.replace(ERROR_PREFIX, "").lines().filter(line -> !line.isBlank()).forEach(errors);
  }
}
