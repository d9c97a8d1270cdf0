package io.skep.command;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Completes futures with a default value if they take longer than one fixed timeout.
 *
 * <p>All futures share one timer. {@link CompletableFuture#completeOnTimeout} would start and
 * cancel one for each, and wake a thread both times.
 */
final class ResultTimeouts<T> {
  private final long timeoutNanos;
  private final Supplier<T> defaultValue;
  private final Queue<Pending<T>> pending = new ArrayDeque<>();
  private boolean timerScheduled;

  ResultTimeouts(Duration timeout, Supplier<T> defaultValue) {
    this.timeoutNanos = timeout.toNanos();
    this.defaultValue = defaultValue;
  }

  private record Pending<T>(long deadlineNanos, CompletableFuture<T> future) {}

  /** Returns a copy of the future that completes with the default value after the timeout. */
  CompletableFuture<T> withTimeout(CompletableFuture<T> future) {
    CompletableFuture<T> bounded = future.copy();
    if (!bounded.isDone()) {
      add(new Pending<>(System.nanoTime() + timeoutNanos, bounded));
    }
    return bounded;
  }

  private synchronized void add(Pending<T> entry) {
    dropCompleted();
    pending.add(entry);
    if (!timerScheduled) {
      timerScheduled = true;
      scheduleTimer(timeoutNanos);
    }
  }

  private void scheduleTimer(long delayNanos) {
    Executor timer = CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS);
    timer.execute(this::completeExpired);
  }

  private void completeExpired() {
    removeExpired().forEach(entry -> entry.future().complete(defaultValue.get()));
  }

  private synchronized List<Pending<T>> removeExpired() {
    List<Pending<T>> expired = new ArrayList<>();
    long now = System.nanoTime();
    dropCompleted();
    for (Pending<T> first = pending.peek();
        first != null && first.deadlineNanos() - now <= 0;
        first = pending.peek()) {
      expired.add(pending.remove());
    }
    dropCompleted();
    Pending<T> next = pending.peek();
    timerScheduled = next != null;
    if (next != null) {
      scheduleTimer(next.deadlineNanos() - now);
    }
    return expired;
  }

  /** Checks only the head: the queue is in arrival order, so few completed futures stay behind. */
  private void dropCompleted() {
    while (!pending.isEmpty() && pending.element().future().isDone()) {
      pending.remove();
    }
  }
}
