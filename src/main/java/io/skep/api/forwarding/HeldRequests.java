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
  private static final Duration LOOK_AGAIN = Duration.ofMillis(20);
  private static final int AT_A_TIME = 4;
  private static final int AFTER_AN_ANSWER = 2;

  private final BooleanSupplier open;
  private final ArrayDeque<Held> waiting = new ArrayDeque<>();
  private boolean looking;

  HeldRequests(BooleanSupplier open) {
    this.open = open;
  }

  private record Held(CompletableFuture<Void> turn, long deadline) {}

  /**
   * Adds a request to the queue.
   *
   * @param deadline in terms of {@link System#nanoTime()}; the request is released then at the
   *     latest
   * @return completes, on another thread, when the request is released
   */
  CompletionStage<Void> hold(long deadline) {
    Held held = new Held(new CompletableFuture<>(), deadline);
    synchronized (this) {
      waiting.add(held);
      if (!looking) {
        looking = true;
        lookSoon();
      }
    }
    return held.turn();
  }

  /** Whether requests are waiting. New requests should then be queued behind them. */
  synchronized boolean isAnyWaiting() {
    return !waiting.isEmpty();
  }

  /** Called when a leader has responded to a request; releases the next ones. */
  void heard() {
    List<Held> turns;
    synchronized (this) {
      turns = next(AFTER_AN_ANSWER);
    }
    give(turns);
  }

  private void lookSoon() {
    CompletableFuture.delayedExecutor(LOOK_AGAIN.toMillis(), TimeUnit.MILLISECONDS)
        .execute(this::look);
  }

  private void look() {
    int most = open.getAsBoolean() ? AT_A_TIME : 1;
    List<Held> turns;
    synchronized (this) {
      turns = next(most);
      looking = !waiting.isEmpty();
      if (looking) {
        lookSoon();
      }
    }
    give(turns);
  }

  /** Removes and returns up to {@code maxCount} requests from the head, plus all expired ones. */
  private List<Held> next(int most) {
    List<Held> turns = new ArrayList<>();
    while (turns.size() < most && !waiting.isEmpty()) {
      turns.add(waiting.remove());
    }
    long now = System.nanoTime();
    waiting.removeIf(held -> held.deadline() - now <= 0 && turns.add(held));
    return turns;
  }

  private static void give(List<Held> turns) {
    turns.forEach(held -> held.turn().completeAsync(() -> null));
  }
}
