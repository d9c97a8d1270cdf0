package io.skep.command;

import io.skep.entity.CommandResult;
import io.skep.entity.subscription.SubscriptionCommand.Acknowledge;
import io.skep.model.SubscriptionId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Batches the acknowledgements of event subscribers, so that the log gets far fewer events for them
 * than the subscribers receive. Thread-safe.
 *
 * <p>An acknowledgement is answered immediately. The highest acknowledged index is written when a
 * limit is reached. If the leader fails first, the subscriber gets the events since the last write
 * again.
 */
final class Acknowledgements {
  /**
   * When a batch is written.
   *
   * @param pause the minimum time between two writes for the same subscription
   * @param count the number of acknowledgements that triggers a write
   * @param distance the span of acknowledged log indexes that triggers a write
   * @param age the maximum time that an acknowledgement stays unwritten
   */
  record Limits(Duration pause, int count, long distance, Duration age) {
    static final Limits DEFAULT = new Limits(Duration.ofSeconds(5), 32, 1_000, Duration.ofHours(1));
  }

  /** Stores an acknowledgement in the log. */
  interface Write extends Function<Acknowledge, CompletableFuture<CommandResult>> {}

  /** The acknowledgements since the last write: first and highest index, and their number. */
  private record Received(long first, long highest, int count, long sinceNanos, Write write) {
    Received and(long index, Write latest) {
      return new Received(first, Math.max(highest, index), count + 1, sinceNanos, latest);
    }
  }

  private final Map<SubscriptionId, Received> received = new HashMap<>();
  private final Limits limits;
  private final Executor later;
  private boolean waiting;

  Acknowledgements(Limits limits) {
    this.limits = limits;
    this.later =
        CompletableFuture.delayedExecutor(limits.pause().toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Returns the highest index that was received and not written yet; 0 if there is none. */
  synchronized long highest(SubscriptionId id) {
    Received latest = received.get(id);
    return latest == null ? 0 : latest.highest();
  }

  /** Writes the acknowledgement now or later. */
  CompletableFuture<CommandResult> take(SubscriptionId id, Acknowledge acknowledge, Write write) {
    if (acknowledge.atOnce()) {
      long highest = Math.max(acknowledge.index(), highest(id));
      return highest == 0 ? nothing() : written(id, highest, write);
    }
    synchronized (this) {
      long index = acknowledge.index();
      Received before = received.get(id);
      received.put(
          id,
          before == null
              ? new Received(index, index, 1, System.nanoTime(), write)
              : before.and(index, write));
      waitForMore();
    }
    return nothing();
  }

  private static CompletableFuture<CommandResult> nothing() {
    return CompletableFuture.completedFuture(new CommandResult.Done(false));
  }

  private void waitForMore() {
    if (!waiting && !received.isEmpty()) {
      waiting = true;
      later.execute(this::writeDue);
    }
  }

  private void writeDue() {
    Map<SubscriptionId, Received> due;
    synchronized (this) {
      due = new HashMap<>(received);
      due.values().removeIf(each -> !isDue(each));
      waiting = false;
      waitForMore();
    }
    due.forEach(
        (id, each) -> {
          var _ = written(id, each.highest(), each.write());
        });
  }

  private boolean isDue(Received each) {
    return each.count() >= limits.count()
        || each.highest() - each.first() >= limits.distance()
        || System.nanoTime() - each.sinceNanos() >= limits.age().toNanos();
  }

  /** Writes the index, and drops it from the batch only afterwards, when the view has it. */
  private CompletableFuture<CommandResult> written(SubscriptionId id, long index, Write write) {
    return write
        .apply(new Acknowledge(index, true))
        .whenComplete((result, failure) -> forget(id, index));
  }

  private synchronized void forget(SubscriptionId id, long upTo) {
    received.computeIfPresent(
        id,
        (same, latest) ->
            latest.highest() <= upTo
                ? null
                : new Received(upTo, latest.highest(), 1, System.nanoTime(), latest.write()));
  }
}
