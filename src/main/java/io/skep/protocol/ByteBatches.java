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
  private static final int MOST_BYTES = 64 << 10;

  /** Waits after a small batch, so that chunks are joined even if the consumer is fast. */
  private static final Executor PAUSE =
      CompletableFuture.delayedExecutor(4, TimeUnit.MILLISECONDS, Runnable::run);

  private final SourceQueueWithComplete<ByteString> out;
  private ByteArrayOutputStream waiting = new ByteArrayOutputStream();
  private boolean isOffering;
  private boolean isComplete;
  private boolean hasEnded;

  private ByteBatches(SourceQueueWithComplete<ByteString> out) {
    this.out = out;
    out.watchCompletion().whenComplete((_, _) -> ended());
  }

  /** Returns a source that emits the bytes added to its materialized value. */
  public static Source<ByteString, ByteBatches> source() {
    return Source.<ByteString>queue(1, OverflowStrategy.backpressure())
        .mapMaterializedValue(ByteBatches::new);
  }

  /** Adds a chunk; blocks while the buffer is full. Does nothing if the stream has ended. */
  public void add(ByteString part) {
    synchronized (this) {
      try {
        while (waiting.size() >= MOST_BYTES && !hasEnded && !isComplete) {
          wait();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      if (hasEnded || isComplete) {
        return;
      }
      waiting.writeBytes(part.toArrayUnsafe());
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

  /** Runs an action when the stream has ended, for whatever reason. */
  public void whenEnded(Runnable action) {
    out.watchCompletion().whenComplete((_, _) -> action.run());
  }

  private void offer() {
    ByteString batch;
    synchronized (this) {
      if (isOffering || hasEnded || (waiting.size() == 0 && !isComplete)) {
        return;
      }
      isOffering = true;
      batch = ByteString.fromArrayUnsafe(waiting.toByteArray());
      waiting = new ByteArrayOutputStream();
      notifyAll();
    }
    if (batch.isEmpty()) {
      out.complete();
    } else {
      out.offer(batch)
          .whenCompleteAsync(
              (_, _) -> offered(), batch.size() < MOST_BYTES ? PAUSE : Runnable::run);
    }
  }

  private void offered() {
    synchronized (this) {
      isOffering = false;
    }
    offer();
  }

  private synchronized void ended() {
    hasEnded = true;
    notifyAll();
  }
}
