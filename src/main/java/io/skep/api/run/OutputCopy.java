package io.skep.api.run;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Copies a container's output to a client on its own thread, as fast as the client reads. */
final class OutputCopy implements AutoCloseable {
  /** Without a TTY, each frame starts with a stream number, three zero bytes and its length. */
  private final ByteBuffer header = ByteBuffer.allocate(8);

  private final RunContainer.Attached from;
  private final RunStream to;
  private final boolean tty;
  private String stream = "stdout";
  private long missing;
  private volatile long readsSince = System.nanoTime();
  private volatile boolean writes;
  private volatile boolean broken;
  private volatile @Nullable Instant endedAt;

  private OutputCopy(RunContainer.Attached from, RunStream to, boolean tty) {
    this.from = from;
    this.to = to;
    this.tty = tty;
  }

  static OutputCopy start(RunContainer.Attached from, RunStream to, boolean tty) {
    OutputCopy copy = new OutputCopy(from, to, tty);
    Thread.ofVirtual().name("run-output").start(copy::run);
    return copy;
  }

  private void run() {
    try {
      from.bytes().copyRest(this::write);
      broken = missing > 0 || header.position() > 0;
    } catch (IOException e) {
      broken = true;
    } finally {
      endedAt = Instant.now();
    }
  }

  private void write(ByteBuffer bytes) {
    writes = true;
    while (bytes.hasRemaining()) {
      if (tty || missing > 0) {
        byte[] piece =
            new byte[tty ? bytes.remaining() : (int) Math.min(missing, bytes.remaining())];
        bytes.get(piece);
        missing -= tty ? 0 : piece.length;
        to.output(stream, piece);
      } else if (!header.put(bytes.get()).hasRemaining()) {
        stream = header.get(0) == 1 ? "stdout" : "stderr";
        missing = Integer.toUnsignedLong(header.getInt(4));
        header.clear();
      }
    }
    readsSince = System.nanoTime();
    writes = false;
  }

  boolean hasEnded() {
    return endedAt != null;
  }

  Instant endedAt() {
    return Objects.requireNonNull(endedAt);
  }

  /** Whether the stream has ended cleanly, at a frame boundary. */
  boolean isWhole() {
    return hasEnded() && !broken;
  }

  /** Whether no output has arrived for this long, not counting time blocked on the client. */
  boolean isSilentFor(Duration time) {
    return !writes && System.nanoTime() - readsSince >= time.toNanos();
  }

  @Override
  public void close() {
    from.connection().close();
  }
}
