package io.skep.api.task;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skep.api.json.GoTime;
import io.skep.protocol.LogLine;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/**
 * Encodes log lines for clients. Each line is preceded by an 8-byte header with its stream and
 * size; if the container has a TTY, there is no header.
 */
record LogFrames(boolean framed, boolean timestamps, boolean details) {
  private static final int HEADER_BYTES = 8;
  private static final int STDOUT = 1;
  private static final int STDERR = 2;
  private static final int SYSTEM_ERROR = 3;

  /**
   * Encodes a task's log line. With {@code details}, the line starts with its origin (node, service
   * and task IDs), merged with the attributes that the log driver stored.
   */
  ByteString line(LogLine line, String origin) {
    byte[] data = line.data();
    int attributesEnd = details ? indexOfSpace(data) : -1;
    String detailsPrefix =
        details
            ? mergeDetails(new String(data, 0, Math.max(attributesEnd, 0), UTF_8), origin) + " "
            : "";
    String prefix = (timestamps ? GoTime.formatFixed(line.time()) + " " : "") + detailsPrefix;
    byte[] head = prefix.getBytes(UTF_8);
    byte[] text = Arrays.copyOfRange(data, attributesEnd + 1, data.length);
    int stream = line.stream() == LogLine.Stream.STDERR ? STDERR : STDOUT;
    return frame(stream, head, text);
  }

  private static int indexOfSpace(byte[] data) {
    int at = 0;
    while (at < data.length && data[at] != ' ') {
      at++;
    }
    return at < data.length ? at : -1;
  }

  /** Merges two comma-separated lists of {@code key=value} pairs, sorted by key. */
  private static String mergeDetails(String attributes, String origin) {
    return attributes.isEmpty()
        ? origin
        : Stream.concat(Stream.of(attributes.split(",", -1)), Stream.of(origin.split(",", -1)))
            .sorted(Comparator.comparing((String each) -> each.split("=", 2)[0]))
            .collect(Collectors.joining(","));
  }

  ByteString error(String reason) {
    byte[] text = ("Error grabbing logs: " + reason + "\n").getBytes(UTF_8);
    return frame(SYSTEM_ERROR, new byte[0], text);
  }

  private ByteString frame(int stream, byte[] prefix, byte[] text) {
    int size = prefix.length + text.length;
    ByteBuffer frame = ByteBuffer.allocate((framed ? HEADER_BYTES : 0) + size);
    if (framed) {
      frame.put((byte) stream).put((byte) 0).put((byte) 0).put((byte) 0).putInt(size);
    }
    return ByteString.fromArrayUnsafe(frame.put(prefix).put(text).array());
  }
}
