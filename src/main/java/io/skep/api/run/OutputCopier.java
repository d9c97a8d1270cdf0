package io.skep.api.run;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Copies a container's output to a client on its own thread, as fast as the client reads. */
final class OutputCopier implements AutoCloseable {
  /** Without a TTY, each frame starts with a stream number, three zero bytes and its length. */
  private final ByteBuffer header = ByteBuffer.allocate(8);

  private final RunContainer.Attached from;
  private final RunStream to;
  private final boolean tty;
  private String stream = "stdout";
  private long frameBytesLeft;
  private volatile long lastWriteNanos = System.nanoTime();
  private volatile boolean writing;
  private volatile boolean broken;
  private volatile @Nullable Instant endedAt;

  private OutputCopier(RunContainer.Attached from, RunStream to, boolean tty) {
    this.from = from;
    this.to = to;
    this.tty = tty;
  }

  static OutputCopier start(RunContainer.Attached from, RunStream to, boolean tty) {
    OutputCopier copy = new OutputCopier(from, to, tty);
    Thread.ofVirtual().name("run-output").start(copy::run);
    return copy;
  }

  private void run() {
    try {
      from.bytes().copyUntilEnd(this::write);
      broken = frameBytesLeft > 0 || header.position() > 0;
    } catch (IOException e) {
      broken = true;
    } finally {
      endedAt = Instant.now();
    }
  }

  private void write(ByteBuffer bytes) {
    writing = true;
    while (bytes.hasRemaining()) {
      if (tty || frameBytesLeft > 0) {
        byte[] chunk =
            new byte[tty ? bytes.remaining() : (int) Math.min(frameBytesLeft, bytes.remaining())];
        bytes.get(chunk);
        frameBytesLeft -= tty ? 0 : chunk.length;
        to.sendOutput(stream, chunk);
      } else if (!header.put(bytes.get()).hasRemaining()) {
        stream = header.get(0) == 1 ? "stdout" : "stderr";
        frameBytesLeft = Integer.toUnsignedLong(header.getInt(4));
        header.clear();
      }
    }
    lastWriteNanos = System.nanoTime();
    writing = false;
  }

  boolean hasEnded() {
    return endedAt != null;
  }

  Instant endedAt() {
    return Objects.requireNonNull(endedAt);
  }

  /** Whether the stream has ended cleanly, at a frame boundary. */
  boolean endedCleanly() {
    return hasEnded() && !broken;
  }

  /** Whether no output has arrived for this long, not counting time blocked on the client. */
  boolean isSilentFor(Duration time) {
    return !writing && System.nanoTime() - lastWriteNanos >= time.toNanos();
  }

  @Override
  public void close() {
    from.connection().close();
  }
}
