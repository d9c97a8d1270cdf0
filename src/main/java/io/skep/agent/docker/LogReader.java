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
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int MAX_FRAME_BYTES = 1 << 24;
  private static final int MIN_TIMESTAMP_LENGTH = "2026-01-31T10:00:00Z".length();
  private static final int NANO_DIGITS = 9;
  private static final int STREAM_STDERR = 2;
  private static final int STREAM_SYSTEM_ERROR = 3;

  private final LogSink sink;
  private Instant lastTime = Instant.EPOCH;

  /** The last parsed timestamp, up to and including the decimal point. */
  private String lastSecondPrefix = "";

  LogReader(LogSink sink) {
    this.sink = sink;
  }

  void readFrames(InputStream body) throws IOException {
    try (DataInputStream in = new DataInputStream(new BufferedInputStream(body, BUFFER_BYTES))) {
      int stream = in.read();
      while (stream >= 0) {
        in.skipNBytes(3);
        int length = in.readInt();
        if (length < 0 || length > MAX_FRAME_BYTES) {
          throw new IOException("a log frame of " + length + " bytes");
        }
        byte[] payload = in.readNBytes(length);
        if (payload.length < length) {
          throw new EOFException("the log ends inside a frame");
        }
        if (stream == STREAM_SYSTEM_ERROR) {
          throw EngineException.refused(new String(payload, StandardCharsets.UTF_8).strip());
        }
        emit(stream == STREAM_STDERR, payload);
        stream = in.read();
      }
    }
  }

  void readRaw(InputStream body) throws IOException {
    try (InputStream in = new BufferedInputStream(body, BUFFER_BYTES)) {
      ByteArrayOutputStream line = new ByteArrayOutputStream();
      int next = in.read();
      while (next >= 0) {
        line.write(next);
        if (next == '\n' || line.size() >= BUFFER_BYTES) {
          emit(false, line.toByteArray());
          line.reset();
        }
        next = in.read();
      }
      if (line.size() > 0) {
        emit(false, line.toByteArray());
      }
    }
  }

  private void emit(boolean stderr, byte[] timestampedLine) {
    int space = 0;
    while (space < timestampedLine.length && space < 40 && timestampedLine[space] != ' ') {
      space++;
    }
    Optional<Instant> time =
        parseTimestampCached(new String(timestampedLine, 0, space, StandardCharsets.US_ASCII));
    if (time.isEmpty()) {
      // The engine splits long lines at its buffer size; only the first part has a timestamp.
      sink.accept(stderr, lastTime, timestampedLine);
      return;
    }
    lastTime = time.get();
    sink.accept(
        stderr,
        lastTime,
        Arrays.copyOfRange(
            timestampedLine, Math.min(space + 1, timestampedLine.length), timestampedLine.length));
  }

  /** Parses a timestamp. Full parsing dominates the cost of a line, so it is done once a second. */
  private Optional<Instant> parseTimestampCached(String text) {
    int fractionStart = text.length() - NANO_DIGITS - 1;
    boolean hasNineDigits =
        fractionStart == MIN_TIMESTAMP_LENGTH
            && text.charAt(fractionStart - 1) == '.'
            && text.endsWith("Z");
    if (hasNineDigits
        && fractionStart == lastSecondPrefix.length()
        && text.startsWith(lastSecondPrefix)
        && isAllDigits(text, fractionStart)) {
      return Optional.of(
          lastTime.with(
              ChronoField.NANO_OF_SECOND,
              Integer.parseInt(text, fractionStart, fractionStart + NANO_DIGITS, 10)));
    }
    Optional<Instant> time = parseTimestamp(text);
    if (time.isPresent()) {
      lastSecondPrefix = hasNineDigits ? text.substring(0, fractionStart) : "";
    }
    return time;
  }

  private static boolean isAllDigits(String text, int from) {
    for (int at = from; at < from + NANO_DIGITS; at++) {
      if (text.charAt(at) < '0' || text.charAt(at) > '9') {
        return false;
      }
    }
    return true;
  }

  /** Parses a timestamp; empty if invalid, as later parts of a split line start with any text. */
  private static Optional<Instant> parseTimestamp(String text) {
    if (text.length() < MIN_TIMESTAMP_LENGTH) {
      return Optional.empty();
    }
    try {
      return Optional.of(Instant.parse(text))
          .filter(time -> LogLine.isValidTime(time.getEpochSecond()));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
