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
 * Batches the acknowledgements of event subscribers, so that few of them become events in the log.
 * Thread-safe.
 *
 * <p>An acknowledgement is answered immediately. The highest acknowledged index is written when a
 * limit is reached. If the leader fails first, the events since the last write are delivered again.
 */
final class Acknowledgements {
  /** A batch is written once it reaches one of the maxima, at most once per {@code minInterval}. */
  record Limits(Duration minInterval, int maxCount, long maxIndexSpan, Duration maxAge) {
    static final Limits DEFAULT = new Limits(Duration.ofSeconds(5), 32, 1_000, Duration.ofHours(1));
  }

  /** Stores an acknowledgement in the log. */
  interface AckWriter extends Function<Acknowledge, CompletableFuture<CommandResult>> {}

  /** Unwritten acknowledgements: first and highest log index, their count, and when they began. */
  private record Batch(long first, long highest, int count, long sinceNanos, AckWriter writer) {
    Batch add(long index, AckWriter latestWriter) {
      return new Batch(first, Math.max(highest, index), count + 1, sinceNanos, latestWriter);
    }
  }

  private final Map<SubscriptionId, Batch> batches = new HashMap<>();
  private final Limits limits;
  private final Executor delayedExecutor;
  private boolean flushScheduled;

  Acknowledgements(Limits limits) {
    this.limits = limits;
    this.delayedExecutor =
        CompletableFuture.delayedExecutor(limits.minInterval().toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Returns the highest index that was received and not written yet; 0 if there is none. */
  synchronized long highestUnwritten(SubscriptionId id) {
    Batch batch = batches.get(id);
    return batch == null ? 0 : batch.highest();
  }

  /** Writes the acknowledgement now if it asks for that, otherwise later with a batch. */
  CompletableFuture<CommandResult> acknowledge(
      SubscriptionId id, Acknowledge acknowledge, AckWriter writer) {
    if (acknowledge.unbatched()) {
      long highest = Math.max(acknowledge.index(), highestUnwritten(id));
      return highest == 0 ? noChange() : flush(id, highest, writer);
    }
    synchronized (this) {
      long index = acknowledge.index();
      Batch before = batches.get(id);
      batches.put(
          id,
          before == null
              ? new Batch(index, index, 1, System.nanoTime(), writer)
              : before.add(index, writer));
      scheduleFlush();
    }
    return noChange();
  }

  private static CompletableFuture<CommandResult> noChange() {
    return CompletableFuture.completedFuture(new CommandResult.Done(false));
  }

  private void scheduleFlush() {
    if (!flushScheduled && !batches.isEmpty()) {
      flushScheduled = true;
      delayedExecutor.execute(this::flushDue);
    }
  }

  private void flushDue() {
    Map<SubscriptionId, Batch> due;
    synchronized (this) {
      due = new HashMap<>(batches);
      due.values().removeIf(each -> !isDue(each));
      flushScheduled = false;
      scheduleFlush();
    }
    due.forEach(
        (id, each) -> {
          var _ = flush(id, each.highest(), each.writer());
        });
  }

  private boolean isDue(Batch each) {
    return each.count() >= limits.maxCount()
        || each.highest() - each.first() >= limits.maxIndexSpan()
        || System.nanoTime() - each.sinceNanos() >= limits.maxAge().toNanos();
  }

  /** Writes the index, and drops it from the batch only once the write has finished. */
  private CompletableFuture<CommandResult> flush(SubscriptionId id, long index, AckWriter writer) {
    return writer
        .apply(new Acknowledge(index, true))
        .whenComplete((result, failure) -> discardUpTo(id, index));
  }

  private synchronized void discardUpTo(SubscriptionId id, long upTo) {
    batches.computeIfPresent(
        id,
        (key, batch) ->
            batch.highest() <= upTo
                ? null
                : new Batch(upTo, batch.highest(), 1, System.nanoTime(), batch.writer()));
  }
}
