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
 *
 * @param <T> the type of the results
 */
final class AnswerTimeouts<T> {
  private final long nanos;
  private final Supplier<T> late;
  private final Queue<Waiting<T>> waiting = new ArrayDeque<>();
  private boolean planned;

  AnswerTimeouts(Duration after, Supplier<T> late) {
    this.nanos = after.toNanos();
    this.late = late;
  }

  private record Waiting<T>(long due, CompletableFuture<T> answer) {}

  /** Returns a copy of the future that completes with the default value after the timeout. */
  CompletableFuture<T> of(CompletableFuture<T> answer) {
    CompletableFuture<T> inTime = answer.copy();
    if (!inTime.isDone()) {
      add(new Waiting<>(System.nanoTime() + nanos, inTime));
    }
    return inTime;
  }

  private synchronized void add(Waiting<T> one) {
    dropAnswered();
    waiting.add(one);
    if (!planned) {
      planned = true;
      plan(nanos);
    }
  }

  private void plan(long delay) {
    Executor then = CompletableFuture.delayedExecutor(delay, TimeUnit.NANOSECONDS);
    then.execute(this::look);
  }

  private void look() {
    takeLate().forEach(one -> one.answer().complete(late.get()));
  }

  private synchronized List<Waiting<T>> takeLate() {
    List<Waiting<T>> taken = new ArrayList<>();
    long now = System.nanoTime();
    dropAnswered();
    for (Waiting<T> first = waiting.peek();
        first != null && first.due() - now <= 0;
        first = waiting.peek()) {
      taken.add(waiting.remove());
    }
    dropAnswered();
    Waiting<T> next = waiting.peek();
    planned = next != null;
    if (next != null) {
      plan(next.due() - now);
    }
    return taken;
  }

  /**
   * Drops completed futures from the head only. That suffices because the queue is in arrival
   * order, so few completed ones stay behind a pending one.
   */
  private void dropAnswered() {
    while (!waiting.isEmpty() && waiting.element().answer().isDone()) {
      waiting.remove();
    }
  }
}
