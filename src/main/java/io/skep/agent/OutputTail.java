package io.skep.agent;

import io.skep.agent.engine.LogSink;
import io.skep.protocol.TaskOutput;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Joins the chunks of a container's log into its last lines, in bounded memory. */
final class OutputTail implements LogSink {
  /** One more than the number of lines to keep, so that truncation can be detected. */
  static final int PIECES = TaskOutput.MOST_LINES + 1;

  /** Enough for a maximum-length line in UTF-8, and for detecting that a line is longer. */
  private static final int LINE_BYTES = 8 * TaskOutput.LONGEST_LINE;

  private record Begun(Instant time, boolean stderr, ByteArrayOutputStream bytes) {
    TaskOutput.Line line() {
      return new TaskOutput.Line(
          time, stderr, bytes.toString(StandardCharsets.UTF_8).replaceFirst("\r{0,2}\n?\\z", ""));
    }
  }

  private final Deque<Begun> lines = new ArrayDeque<>();

  /** The line of each stream that has no line break yet; the key is true for stderr. */
  private final Map<Boolean, Begun> open = new HashMap<>();

  private long pieces;

  @Override
  public void piece(boolean stderr, Instant time, byte[] data) {
    pieces++;
    Begun line = open.remove(stderr);
    if (line == null) {
      line = new Begun(time, stderr, new ByteArrayOutputStream());
      lines.add(line);
      if (lines.size() > PIECES) {
        lines.remove();
      }
    }
    line.bytes().write(data, 0, Math.min(data.length, LINE_BYTES - line.bytes().size()));
    if (data.length == 0 || data[data.length - 1] != '\n') {
      open.put(stderr, line);
    }
  }

  List<TaskOutput.Line> lines() {
    return lines.stream().map(Begun::line).toList();
  }

  /** Whether the container wrote more output before these lines. */
  boolean isCut() {
    return pieces >= PIECES;
  }
}
