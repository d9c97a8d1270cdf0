package io.skep.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.function.Consumer;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The format of a task's log between nodes. Each piece consists of its kind (0 keepalive, 1 stdout,
 * 2 stderr, 3 end), the time as seconds and nanoseconds, the length, and the data. The end contains
 * an error message or nothing; if it is missing, the log was cut off.
 */
public final class LogProtocol {
  private static final int HEAD = 1 + 8 + 4 + 4;
  private static final int LARGEST = 4 << 20;
  private static final int NANOS_PER_SECOND = 1_000_000_000;
  private static final byte NOTHING = 0;
  private static final byte STDOUT = 1;
  private static final byte STDERR = 2;
  private static final byte END = 3;

  private LogProtocol() {}

  /** Returns a keepalive, for a quiet connection. */
  public static ByteString nothing() {
    return piece(NOTHING, Instant.EPOCH, new byte[0]);
  }

  /** Encodes a line. */
  public static ByteString line(LogLine line) {
    byte kind = line.stream() == LogLine.Stream.STDERR ? STDERR : STDOUT;
    return piece(kind, line.time(), line.data());
  }

  /** Encodes the end; the error is null if the log is complete. */
  public static ByteString end(@Nullable String error) {
    byte[] text = (error == null ? "" : error).getBytes(StandardCharsets.UTF_8);
    return piece(END, Instant.EPOCH, text);
  }

  private static ByteString piece(byte kind, Instant time, byte[] data) {
    ByteBuffer bytes =
        ByteBuffer.allocate(HEAD + data.length)
            .put(kind)
            .putLong(time.getEpochSecond())
            .putInt(time.getNano())
            .putInt(data.length)
            .put(data);
    return ByteString.fromArrayUnsafe(bytes.array());
  }

  /** Decodes a stream of pieces. Not thread-safe. */
  public static final class Reader {
    private final Consumer<LogLine> lines;
    private ByteString rest = ByteString.emptyByteString();

    /**
     * How long the rest must be before it is worth reading, so that a piece is copied only once.
     */
    private int wanted = HEAD;

    private boolean ended;
    private @Nullable String error;

    /** Creates a reader that passes its lines to this consumer. */
    public Reader(Consumer<LogLine> lines) {
      this.lines = lines;
    }

    /**
     * Decodes the next bytes.
     *
     * @throws FrameException if they are invalid
     */
    public void read(ByteString bytes) {
      rest = rest.concat(bytes);
      if (rest.size() < wanted) {
        return;
      }
      ByteString all = rest.compact();
      wanted = HEAD;
      int at = 0;
      while (all.size() - at >= HEAD) {
        ByteBuffer head = all.slice(at, at + HEAD).asByteBuffer();
        byte kind = head.get();
        long seconds = head.getLong();
        int nanos = head.getInt();
        int size = head.getInt();
        if (kind < NOTHING || kind > END || size < 0 || size > LARGEST) {
          throw new FrameException(
              "invalid piece of a log: kind %d, %d bytes".formatted(kind, size));
        }
        if (!LogLine.isTime(seconds) || nanos < 0 || nanos >= NANOS_PER_SECOND) {
          throw new FrameException(
              "invalid time in a log: " + seconds + " s and " + nanos + " ns since 1970");
        }
        if (all.size() - at - HEAD < size) {
          wanted = HEAD + size;
          break;
        }
        byte[] data = all.slice(at + HEAD, at + HEAD + size).toArray();
        take(kind, seconds, nanos, data);
        at += HEAD + size;
      }
      rest = all.drop(at).compact();
    }

    private void take(byte kind, long seconds, int nanos, byte[] data) {
      if (kind == END) {
        ended = true;
        error = data.length == 0 ? null : new String(data, StandardCharsets.UTF_8);
      } else if (kind != NOTHING) {
        LogLine.Stream stream = kind == STDERR ? LogLine.Stream.STDERR : LogLine.Stream.STDOUT;
        lines.accept(new LogLine(stream, Instant.ofEpochSecond(seconds, nanos), data));
      }
    }

    /** Whether the end was received. */
    public boolean hasEnded() {
      return ended;
    }

    /** Returns the error of the node; null if there was none. */
    public @Nullable String error() {
      return error;
    }
  }
}
