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
 * Takes small parts from threads that may block, and passes them to a stream. It joins those that
 * follow each other closely, so a part costs no change of threads. Thread-safe.
 */
public final class ByteBatches {
  /** Writers wait while so many bytes do. */
  private static final int MOST_BYTES = 64 << 10;

  /**
   * After a small batch, so that a stream that keeps up with its writer does not get single parts.
   */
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

  /** Returns a stream of what is added to its materialized value. */
  public static Source<ByteString, ByteBatches> source() {
    return Source.<ByteString>queue(1, OverflowStrategy.backpressure())
        .mapMaterializedValue(ByteBatches::new);
  }

  /** Adds a part; blocks until there is room. Returns at once if the stream has ended. */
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

  /** Ends the stream after what was added. */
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
