package io.skep.api.http;

import io.skep.api.http.message.Duplex;
import io.skep.api.http.message.MessageInput;
import io.skep.api.http.message.RequestHead;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a client's connection to count the memory of request heads against the client's quota, and
 * to detect a disconnect while a handler runs and nothing else reads.
 */
final class ClientInput implements Duplex {
  /** The estimated bytes of memory per byte of a parsed request head with short lines. */
  private static final long HEAD_WEIGHT = 16;

  /** Some clients half-close and still read, so EOF counts as a disconnect only after this time. */
  private static final long GRACE_NANOS = 1_000_000_000;

  private static final int END = -1;

  private final Duplex client;
  private Allowances.@Nullable Use head;
  private int lastRead;

  /** The next byte or {@link #END}, while a background thread reads ahead; otherwise null. */
  private @Nullable CompletableFuture<Integer> ahead;

  ClientInput(Duplex client) {
    this.client = client;
  }

  /** Reads a request head via {@code reader}, which wraps this input, reserving its memory. */
  RequestHead readHead(MessageInput reader, Allowances.Use use) throws IOException {
    use.take(lastRead * HEAD_WEIGHT);
    head = use;
    try {
      return reader.readRequest();
    } finally {
      head = null;
    }
  }

  /**
   * Runs work during which the connection's thread does not read.
   *
   * @param work receives a thread-safe check for whether the client has disconnected
   */
  ApiResponse watching(Function<BooleanSupplier, ApiResponse> work) {
    Watch watch = new Watch();
    try {
      return work.apply(watch);
    } finally {
      watch.end();
    }
  }

  /** Starts reading ahead on the first check, so that requests which never check cost nothing. */
  private final class Watch implements BooleanSupplier {
    private final long begun = System.nanoTime();
    private boolean ended;

    @Override
    public synchronized boolean getAsBoolean() {
      if (ended) {
        return false;
      }
      if (ahead == null) {
        ahead =
            CompletableFuture.supplyAsync(ClientInput.this::readOne, Thread::startVirtualThread);
      }
      return ahead.getNow(0) == END && System.nanoTime() - begun > GRACE_NANOS;
    }

    synchronized void end() {
      ended = true;
    }
  }

  private int readOne() {
    ByteBuffer one = ByteBuffer.allocate(1);
    try {
      return client.read(one) < 0 ? END : Byte.toUnsignedInt(one.get(0));
    } catch (IOException gone) {
      return END;
    }
  }

  @Override
  public int read(ByteBuffer into) throws IOException {
    int read = ahead == null ? client.read(into) : takeAhead(ahead.join(), into);
    lastRead = Math.max(0, read);
    if (head != null) {
      head.take(lastRead * HEAD_WEIGHT);
    }
    return read;
  }

  private int takeAhead(int next, ByteBuffer into) {
    if (next == END) {
      return END;
    }
    ahead = null;
    into.put((byte) next);
    return 1;
  }

  @Override
  public void write(ByteBuffer bytes) throws IOException {
    client.write(bytes);
  }

  @Override
  public void shutdownOutput() throws IOException {
    client.shutdownOutput();
  }

  @Override
  public void close() {
    client.close();
  }
}
