package io.skep.protocol;

import java.io.ByteArrayOutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.SourceQueueWithComplete;
import org.apache.pekko.util.ByteString;

/**
 * Passes small chunks of bytes from blocking writer threads to a Pekko stream. Chunks that arrive
 * close together are joined, so that not each one costs a thread switch. Thread-safe.
 */
public final class ByteBatches {
  /** Writers block while this many bytes are buffered. */
  private static final int MAX_BUFFERED_BYTES = 64 << 10;

  /** Waits after a small batch, so that chunks are joined even if the consumer is fast. */
  private static final Executor BATCH_DELAY =
      CompletableFuture.delayedExecutor(4, TimeUnit.MILLISECONDS, Runnable::run);

  private final SourceQueueWithComplete<ByteString> out;
  private ByteArrayOutputStream buffer = new ByteArrayOutputStream();
  private boolean isOffering;
  private boolean isComplete;
  private boolean hasEnded;

  private ByteBatches(SourceQueueWithComplete<ByteString> out) {
    this.out = out;
    out.watchCompletion().whenComplete((_, _) -> onEnded());
  }

  public static Source<ByteString, ByteBatches> source() {
    return Source.<ByteString>queue(1, OverflowStrategy.backpressure())
        .mapMaterializedValue(ByteBatches::new);
  }

  /** Adds a chunk; blocks while the buffer is full. Does nothing if the stream has ended. */
  public void add(ByteString chunk) {
    synchronized (this) {
      try {
        while (buffer.size() >= MAX_BUFFERED_BYTES && !hasEnded && !isComplete) {
          wait();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      if (hasEnded || isComplete) {
        return;
      }
      buffer.writeBytes(chunk.toArrayUnsafe());
    }
    offer();
  }

  /** Completes the stream after the buffered bytes. */
  public void complete() {
    synchronized (this) {
      isComplete = true;
      notifyAll();
    }
    offer();
  }

  public void whenEnded(Runnable action) {
    out.watchCompletion().whenComplete((_, _) -> action.run());
  }

  private void offer() {
    ByteString batch;
    synchronized (this) {
      if (isOffering || hasEnded || (buffer.size() == 0 && !isComplete)) {
        return;
      }
      isOffering = true;
      batch = ByteString.fromArrayUnsafe(buffer.toByteArray());
      buffer = new ByteArrayOutputStream();
      notifyAll();
    }
    if (batch.isEmpty()) {
      out.complete();
    } else {
      out.offer(batch)
          .whenCompleteAsync(
              (_, _) -> onOffered(),
              batch.size() < MAX_BUFFERED_BYTES ? BATCH_DELAY : Runnable::run);
    }
  }

  private void onOffered() {
    synchronized (this) {
      isOffering = false;
    }
    offer();
  }

  private synchronized void onEnded() {
    hasEnded = true;
    notifyAll();
  }
}
