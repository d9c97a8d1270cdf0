package io.skep.api.forwarding;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A FIFO queue of requests that wait for a leader. Normally one request at a time is released to
 * try to reach the leader, and each one that gets a response releases the next two. While {@code
 * mayReleaseBatch} is true, a few are released at a time. Releasing hundreds together would take
 * CPU time from a new leader just when it is taking over.
 */
final class HeldRequests {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final int BATCH_SIZE = 4;
  private static final int RELEASED_PER_RESPONSE = 2;

  private final BooleanSupplier mayReleaseBatch;
  private final ArrayDeque<Held> waiting = new ArrayDeque<>();
  private boolean polling;

  HeldRequests(BooleanSupplier mayReleaseBatch) {
    this.mayReleaseBatch = mayReleaseBatch;
  }

  private record Held(CompletableFuture<Void> released, long deadline) {}

  /** Queues a request. Completes on another thread, by the {@link System#nanoTime} deadline. */
  CompletionStage<Void> hold(long deadline) {
    Held held = new Held(new CompletableFuture<>(), deadline);
    synchronized (this) {
      waiting.add(held);
      if (!polling) {
        polling = true;
        schedulePoll();
      }
    }
    return held.released();
  }

  /** Whether requests are waiting. New requests should then be queued behind them. */
  synchronized boolean isAnyWaiting() {
    return !waiting.isEmpty();
  }

  /** Called when a leader has responded to a request; releases the next ones. */
  void onLeaderResponse() {
    List<Held> batch;
    synchronized (this) {
      batch = takeBatch(RELEASED_PER_RESPONSE);
    }
    release(batch);
  }

  private void schedulePoll() {
    CompletableFuture.delayedExecutor(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
        .execute(this::poll);
  }

  private void poll() {
    int maxCount = mayReleaseBatch.getAsBoolean() ? BATCH_SIZE : 1;
    List<Held> batch;
    synchronized (this) {
      batch = takeBatch(maxCount);
      polling = !waiting.isEmpty();
      if (polling) {
        schedulePoll();
      }
    }
    release(batch);
  }

  /** Removes and returns up to {@code maxCount} requests from the head, plus all expired ones. */
  private List<Held> takeBatch(int maxCount) {
    List<Held> batch = new ArrayList<>();
    while (batch.size() < maxCount && !waiting.isEmpty()) {
      batch.add(waiting.remove());
    }
    long now = System.nanoTime();
    waiting.removeIf(held -> held.deadline() - now <= 0 && batch.add(held));
    return batch;
  }

  private static void release(List<Held> batch) {
    batch.forEach(held -> held.released().completeAsync(() -> null));
  }
}
