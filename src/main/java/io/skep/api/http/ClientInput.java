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
  private static final long MEMORY_PER_HEAD_BYTE = 16;

  /** Some clients half-close and still read, so EOF counts as a disconnect only after this time. */
  private static final long HALF_CLOSE_GRACE_NANOS = 1_000_000_000;

  private static final int EOF = -1;

  private final Duplex client;
  private ClientQuotas.@Nullable Reservation headMemory;
  private int lastReadBytes;

  /** The next byte or {@link #EOF}, while a background thread reads ahead; otherwise null. */
  private @Nullable CompletableFuture<Integer> readAhead;

  ClientInput(Duplex client) {
    this.client = client;
  }

  /** Reads a request head via {@code reader}, which wraps this input, reserving its memory. */
  RequestHead readHead(MessageInput reader, ClientQuotas.Reservation memory) throws IOException {
    memory.reserve(lastReadBytes * MEMORY_PER_HEAD_BYTE);
    headMemory = memory;
    try {
      return reader.readRequestHead();
    } finally {
      headMemory = null;
    }
  }

  /** Runs work that does not read, and gives it a thread-safe check for a client disconnect. */
  ApiResponse withDisconnectCheck(Function<BooleanSupplier, ApiResponse> work) {
    DisconnectCheck check = new DisconnectCheck();
    try {
      return work.apply(check);
    } finally {
      check.end();
    }
  }

  /** Starts reading ahead on the first check, so that requests which never check cost nothing. */
  private final class DisconnectCheck implements BooleanSupplier {
    private final long startNanos = System.nanoTime();
    private boolean ended;

    @Override
    public synchronized boolean getAsBoolean() {
      if (ended) {
        return false;
      }
      if (readAhead == null) {
        readAhead =
            CompletableFuture.supplyAsync(ClientInput.this::readOne, Thread::startVirtualThread);
      }
      return readAhead.getNow(0) == EOF && System.nanoTime() - startNanos > HALF_CLOSE_GRACE_NANOS;
    }

    synchronized void end() {
      ended = true;
    }
  }

  private int readOne() {
    ByteBuffer one = ByteBuffer.allocate(1);
    try {
      return client.read(one) < 0 ? EOF : Byte.toUnsignedInt(one.get(0));
    } catch (IOException gone) {
      return EOF;
    }
  }

  @Override
  public int read(ByteBuffer into) throws IOException {
    int read = readAhead == null ? client.read(into) : takeReadAhead(readAhead.join(), into);
    lastReadBytes = Math.max(0, read);
    if (headMemory != null) {
      headMemory.reserve(lastReadBytes * MEMORY_PER_HEAD_BYTE);
    }
    return read;
  }

  private int takeReadAhead(int next, ByteBuffer into) {
    if (next == EOF) {
      return EOF;
    }
    readAhead = null;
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
