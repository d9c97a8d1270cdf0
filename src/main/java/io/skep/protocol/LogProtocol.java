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
  private static final int HEADER_BYTES = 1 + 8 + 4 + 4;
  private static final int MAX_RECORD_BYTES = 4 << 20;
  private static final int NANOS_PER_SECOND = 1_000_000_000;
  private static final byte KEEPALIVE = 0;
  private static final byte STDOUT = 1;
  private static final byte STDERR = 2;
  private static final byte END = 3;
  private static final byte DEFLATED = 4;

  /** Only large batches are compressed, so that packet sizes reveal little about single lines. */
  private static final int MIN_DEFLATE_BYTES = 8 << 10;

  private static final int MAX_DEFLATE_BYTES = 256 << 10;

  private LogProtocol() {}

  public static ByteString keepalive() {
    return encode(KEEPALIVE, Instant.EPOCH, new byte[0]);
  }

  public static ByteString line(LogLine line) {
    byte kind = line.stream() == LogLine.Stream.STDERR ? STDERR : STDOUT;
    return encode(kind, line.time(), line.data());
  }

  /** Encodes the end; the error is null if the log is complete. */
  public static ByteString end(@Nullable String error) {
    byte[] text = (error == null ? "" : error).getBytes(StandardCharsets.UTF_8);
    return encode(END, Instant.EPOCH, text);
  }

  /**
   * Compresses complete records into one, if that is shorter. This pays off because text is
   * compressed faster than it is encrypted.
   */
  public static ByteString deflate(ByteString records) {
    if (records.size() < MIN_DEFLATE_BYTES || records.size() > MAX_DEFLATE_BYTES) {
      return records;
    }
    try (Deflater deflater = new Deflater(Deflater.BEST_SPEED)) {
      deflater.setInput(records.toArrayUnsafe());
      deflater.finish();
      byte[] compressed = new byte[records.size() - HEADER_BYTES];
      int size = deflater.deflate(compressed);
      return deflater.finished()
          ? encode(DEFLATED, Instant.EPOCH, Arrays.copyOf(compressed, size))
          : records;
    }
  }

  private static ByteString inflate(byte[] data) {
    try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(data))) {
      byte[] records = in.readNBytes(MAX_DEFLATE_BYTES);
      if (in.read() >= 0) {
        throw new IOException("more than " + MAX_DEFLATE_BYTES + " bytes");
      }
      return ByteString.fromArrayUnsafe(records);
    } catch (IOException e) {
      throw new FrameException("invalid deflated piece of a log: " + e.getMessage());
    }
  }

  private static ByteString encode(byte kind, Instant time, byte[] data) {
    ByteBuffer bytes =
        ByteBuffer.allocate(HEADER_BYTES + data.length)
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
    private ByteString buffer = ByteString.emptyByteString();

    /** The buffer size needed for the next record, so that a record is copied only once. */
    private int neededBytes = HEADER_BYTES;

    private boolean ended;
    private @Nullable String error;

    public Reader(Consumer<LogLine> lines) {
      this.lines = lines;
    }

    /** Decodes the next bytes; throws {@link FrameException} if they are invalid. */
    public void read(ByteString bytes) {
      buffer = buffer.concat(bytes);
      if (buffer.size() < neededBytes) {
        return;
      }
      neededBytes = HEADER_BYTES;
      buffer = read(buffer.compact(), DEFLATED).compact();
    }

    /** Decodes the complete records, allowing kinds up to {@code maxKind}; returns the rest. */
    private ByteString read(ByteString all, byte maxKind) {
      int offset = 0;
      while (all.size() - offset >= HEADER_BYTES) {
        ByteBuffer header = all.slice(offset, offset + HEADER_BYTES).asByteBuffer();
        byte kind = header.get();
        long seconds = header.getLong();
        int nanos = header.getInt();
        int size = header.getInt();
        if (kind < KEEPALIVE || kind > maxKind || size < 0 || size > MAX_RECORD_BYTES) {
          throw new FrameException(
              "invalid piece of a log: kind %d, %d bytes".formatted(kind, size));
        }
        if (!LogLine.isValidTime(seconds) || nanos < 0 || nanos >= NANOS_PER_SECOND) {
          throw new FrameException(
              "invalid time in a log: " + seconds + " s and " + nanos + " ns since 1970");
        }
        if (all.size() - offset - HEADER_BYTES < size) {
          neededBytes = HEADER_BYTES + size;
          break;
        }
        byte[] data = all.slice(offset + HEADER_BYTES, offset + HEADER_BYTES + size).toArray();
        handleRecord(kind, seconds, nanos, data);
        offset += HEADER_BYTES + size;
      }
      return all.drop(offset);
    }

    private void handleRecord(byte kind, long seconds, int nanos, byte[] data) {
      if (kind == DEFLATED) {
        if (read(inflate(data), END).nonEmpty()) {
          throw new FrameException("invalid deflated piece of a log: it ends within a line");
        }
      } else if (kind == END) {
        ended = true;
        error = data.length == 0 ? null : new String(data, StandardCharsets.UTF_8);
      } else if (kind != KEEPALIVE) {
        LogLine.Stream stream = kind == STDERR ? LogLine.Stream.STDERR : LogLine.Stream.STDOUT;
        lines.accept(new LogLine(stream, Instant.ofEpochSecond(seconds, nanos), data));
      }
    }

    public boolean hasEnded() {
      return ended;
    }

    public @Nullable String error() {
      return error;
    }
  }
}
