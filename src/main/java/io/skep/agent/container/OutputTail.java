package io.skep.agent.container;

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
  static final int TAIL_CHUNKS = TaskOutput.MAX_LINES + 1;

  /** Enough for a maximum-length line in UTF-8, and for detecting that a line is longer. */
  private static final int MAX_LINE_BYTES = 8 * TaskOutput.MAX_LINE_LENGTH;

  private record LineBuffer(Instant time, boolean stderr, ByteArrayOutputStream bytes) {
    TaskOutput.Line toLine() {
      return new TaskOutput.Line(
          time, stderr, bytes.toString(StandardCharsets.UTF_8).replaceFirst("\r{0,2}\n?\\z", ""));
    }
  }

  private final Deque<LineBuffer> lines = new ArrayDeque<>();

  /** The line of each stream that has no line break yet; the key is true for stderr. */
  private final Map<Boolean, LineBuffer> unterminated = new HashMap<>();

  private long chunkCount;

  @Override
  public void accept(boolean stderr, Instant time, byte[] data) {
    chunkCount++;
    LineBuffer line = unterminated.remove(stderr);
    if (line == null) {
      line = new LineBuffer(time, stderr, new ByteArrayOutputStream());
      lines.add(line);
      if (lines.size() > TAIL_CHUNKS) {
        lines.remove();
      }
    }
    line.bytes().write(data, 0, Math.min(data.length, MAX_LINE_BYTES - line.bytes().size()));
    if (data.length == 0 || data[data.length - 1] != '\n') {
      unterminated.put(stderr, line);
    }
  }

  List<TaskOutput.Line> lines() {
    return lines.stream().map(LineBuffer::toLine).toList();
  }

  /** Whether the container wrote more output before these lines. */
  boolean isTruncated() {
    return chunkCount >= TAIL_CHUNKS;
  }
}
