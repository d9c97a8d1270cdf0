package io.skep.protocol;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.zip.Deflater;
import java.util.zip.InflaterInputStream;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The binary format in which a node streams a task's log to a manager. Each record ("piece" in
 * error messages) consists of its kind (0 keepalive, 1 stdout, 2 stderr, 3 end, 4 zlib-compressed
 * records), the time as seconds and nanoseconds, the length, and the data. The end record contains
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
  private static final byte DEFLATED = 4;

  /** Only large batches are compressed, so that packet sizes reveal little about single lines. */
  private static final int LEAST_DEFLATED = 8 << 10;

  private static final int MOST_DEFLATED = 256 << 10;

  private LogProtocol() {}

  public static ByteString nothing() {
    return piece(NOTHING, Instant.EPOCH, new byte[0]);
  }

  public static ByteString line(LogLine line) {
    byte kind = line.stream() == LogLine.Stream.STDERR ? STDERR : STDOUT;
    return piece(kind, line.time(), line.data());
  }

  /** Encodes the end; the error is null if the log is complete. */
  public static ByteString end(@Nullable String error) {
    byte[] text = (error == null ? "" : error).getBytes(StandardCharsets.UTF_8);
    return piece(END, Instant.EPOCH, text);
  }

  /**
   * Compresses complete records into one, if that is shorter. This pays off because text is
   * compressed faster than it is encrypted.
   */
  public static ByteString deflated(ByteString pieces) {
    if (pieces.size() < LEAST_DEFLATED || pieces.size() > MOST_DEFLATED) {
      return pieces;
    }
    try (Deflater deflater = new Deflater(Deflater.BEST_SPEED)) {
      deflater.setInput(pieces.toArrayUnsafe());
      deflater.finish();
      byte[] shorter = new byte[pieces.size() - HEAD];
      int size = deflater.deflate(shorter);
      return deflater.finished()
          ? piece(DEFLATED, Instant.EPOCH, Arrays.copyOf(shorter, size))
          : pieces;
    }
  }

  private static ByteString inflated(byte[] data) {
    try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(data))) {
      byte[] pieces = in.readNBytes(MOST_DEFLATED);
      if (in.read() >= 0) {
        throw new IOException("more than " + MOST_DEFLATED + " bytes");
      }
      return ByteString.fromArrayUnsafe(pieces);
    } catch (IOException e) {
      throw new FrameException("invalid deflated piece of a log: " + e.getMessage());
    }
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

  /** Decodes a stream of records. Not thread-safe. */
  public static final class Reader {
    private final Consumer<LogLine> lines;
    private ByteString rest = ByteString.emptyByteString();

    /** The buffer size needed for the next record, so that a record is copied only once. */
    private int wanted = HEAD;

    private boolean ended;
    private @Nullable String error;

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
      wanted = HEAD;
      rest = read(rest.compact(), DEFLATED).compact();
    }

    /** Decodes the complete records, allowing kinds up to {@code maxKind}; returns the rest. */
    private ByteString read(ByteString all, byte highest) {
      int at = 0;
      while (all.size() - at >= HEAD) {
        ByteBuffer head = all.slice(at, at + HEAD).asByteBuffer();
        byte kind = head.get();
        long seconds = head.getLong();
        int nanos = head.getInt();
        int size = head.getInt();
        if (kind < NOTHING || kind > highest || size < 0 || size > LARGEST) {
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
      return all.drop(at);
    }

    private void take(byte kind, long seconds, int nanos, byte[] data) {
      if (kind == DEFLATED) {
        if (read(inflated(data), END).nonEmpty()) {
          throw new FrameException("invalid deflated piece of a log: it ends within a line");
        }
      } else if (kind == END) {
        ended = true;
        error = data.length == 0 ? null : new String(data, StandardCharsets.UTF_8);
      } else if (kind != NOTHING) {
        LogLine.Stream stream = kind == STDERR ? LogLine.Stream.STDERR : LogLine.Stream.STDOUT;
        lines.accept(new LogLine(stream, Instant.ofEpochSecond(seconds, nanos), data));
      }
    }

    /** Whether the end record was received. */
    public boolean hasEnded() {
      return ended;
    }

    /** Returns the error in the end record; null if there was none. */
    public @Nullable String error() {
      return error;
    }
  }
}
