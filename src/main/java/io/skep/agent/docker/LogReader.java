package io.skep.agent.docker;

import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.LogSink;
import io.skep.protocol.LogLine;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoField;
import java.util.Arrays;
import java.util.Optional;

/**
 * Parses a container's output in the engine's format, with timestamps: frames with an 8-byte header
 * (stream, three zeros, length), or plain lines if the container has a TTY.
 */
final class LogReader {
  private static final int BUFFER = 1 << 16;
  private static final int LARGEST_FRAME = 1 << 24;
  private static final int SHORTEST_TIME = "2026-01-31T10:00:00Z".length();
  private static final int NANOS = 9;
  private static final int STDERR = 2;
  private static final int ENGINE_ERROR = 3;

  private final LogSink sink;
  private Instant last = Instant.EPOCH;

  /** The last parsed timestamp, up to and including the decimal point. */
  private String second = "";

  LogReader(LogSink sink) {
    this.sink = sink;
  }

  void frames(InputStream body) throws IOException {
    try (DataInputStream in = new DataInputStream(new BufferedInputStream(body, BUFFER))) {
      int stream = in.read();
      while (stream >= 0) {
        in.skipNBytes(3);
        int length = in.readInt();
        if (length < 0 || length > LARGEST_FRAME) {
          throw new IOException("a log frame of " + length + " bytes");
        }
        byte[] payload = in.readNBytes(length);
        if (payload.length < length) {
          throw new EOFException("the log ends inside a frame");
        }
        if (stream == ENGINE_ERROR) {
          throw EngineException.refused(new String(payload, StandardCharsets.UTF_8).strip());
        }
        piece(stream == STDERR, payload);
        stream = in.read();
      }
    }
  }

  void raw(InputStream body) throws IOException {
    try (InputStream in = new BufferedInputStream(body, BUFFER)) {
      ByteArrayOutputStream line = new ByteArrayOutputStream();
      int next = in.read();
      while (next >= 0) {
        line.write(next);
        if (next == '\n' || line.size() >= BUFFER) {
          piece(false, line.toByteArray());
          line.reset();
        }
        next = in.read();
      }
      if (line.size() > 0) {
        piece(false, line.toByteArray());
      }
    }
  }

  private void piece(boolean stderr, byte[] stamped) {
    int space = 0;
    while (space < stamped.length && space < 40 && stamped[space] != ' ') {
      space++;
    }
    Optional<Instant> time = next(new String(stamped, 0, space, StandardCharsets.US_ASCII));
    if (time.isEmpty()) {
      // The engine splits long lines at its buffer size; only the first part has a timestamp.
      sink.piece(stderr, last, stamped);
      return;
    }
    last = time.get();
    sink.piece(
        stderr,
        last,
        Arrays.copyOfRange(stamped, Math.min(space + 1, stamped.length), stamped.length));
  }

  /** Parses a timestamp. Full parsing dominates the cost of a line, so it is done once a second. */
  private Optional<Instant> next(String text) {
    int point = text.length() - NANOS - 1;
    boolean isUsual = point == SHORTEST_TIME && text.charAt(point - 1) == '.' && text.endsWith("Z");
    if (isUsual && point == second.length() && text.startsWith(second) && isNumber(text, point)) {
      return Optional.of(
          last.with(ChronoField.NANO_OF_SECOND, Integer.parseInt(text, point, point + NANOS, 10)));
    }
    Optional<Instant> time = time(text);
    if (time.isPresent()) {
      second = isUsual ? text.substring(0, point) : "";
    }
    return time;
  }

  private static boolean isNumber(String text, int from) {
    for (int at = from; at < from + NANOS; at++) {
      if (text.charAt(at) < '0' || text.charAt(at) > '9') {
        return false;
      }
    }
    return true;
  }

  /** Parses a timestamp; empty if invalid, as later parts of a split line start with any text. */
  private static Optional<Instant> time(String text) {
    if (text.length() < SHORTEST_TIME) {
      return Optional.empty();
    }
    try {
      return Optional.of(Instant.parse(text)).filter(time -> LogLine.isTime(time.getEpochSecond()));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
