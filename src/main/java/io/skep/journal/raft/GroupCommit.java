package io.skep.journal.raft;

import io.skep.journal.JournalUnavailableException;
import io.skep.journal.WriteFencedException;
import io.skep.journal.WriteTooLargeException;
import io.skep.raft.GroupConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Group commit: combines all waiting writes into one Raft entry.
 *
 * <p>At most two entries are in flight: with one, the log would be idle while an entry is applied;
 * with more, the entries would be small. The second is sent only if enough bytes are waiting,
 * because the overhead of an entry exceeds that of many small writes.
 *
 * <p>If an entry gets no result, for example because leadership was lost or the member stopped, its
 * writes are retried in their original order. If they were committed after all, the state machine
 * recognizes them by their sequence numbers.
 *
 * <p>A leader "opens" its term with a marker entry. A write fails only if another process has
 * opened a newer term (the write is "fenced"), if the journal is unavailable, or if it is too large
 * for an entry.
 */
final class GroupCommit {
  private static final int ENTRIES_UNDER_WAY = 2;
  private static final long RETRY_MILLIS = 50;

  /**
   * The maximum size of the writes in one entry, which leaves space for headers. A larger entry
   * makes Ratis step down as the leader, and would do so again at each retry.
   */
  static final int LARGEST = GroupConfig.LARGEST_ENTRY - 4_096;

  private final UUID incarnation;
  private final Limits limits;
  private final Executor thread;
  private final PendingWrites waiting = new PendingWrites();
  private final List<Batch> underWay = new ArrayList<>();
  private long offered;
  private long openTerm;
  private long unbrokenSince;
  private long ownNewestTerm;
  private long fencedBy;
  private boolean retryPlanned;
  private boolean pumping;
  private @Nullable Function<byte[], CompletableFuture<List<OperationResult>>> log;
  private @Nullable JournalUnavailableException unavailable;

  GroupCommit(UUID incarnation, Limits limits, Executor thread) {
    this.incarnation = incarnation;
    this.limits = limits;
    this.thread = thread;
  }

  /**
   * Limits of the queue.
   *
   * @param entryBytes the maximum size of an entry, unless a single write is larger
   * @param waitingBytes the maximum size of all waiting writes; more are refused as overload
   * @param overlapBytes how many bytes must be waiting before a second entry is sent
   */
  record Limits(int entryBytes, long waitingBytes, int overlapBytes) {}

  /** An entry in flight. */
  private record Batch(
      long term,
      Function<byte[], CompletableFuture<List<OperationResult>>> log,
      List<PendingWrite> writes) {}

  /** Submits an operation. The future completes on the thread that applies the log. */
  CompletableFuture<OperationResult> offer(byte[] operation) {
    var done = new CompletableFuture<OperationResult>();
    synchronized (this) {
      var refusal = refusal(operation);
      if (refusal != null) {
        done.completeExceptionally(refusal);
        return done;
      }
      waiting.add(new PendingWrite(offered++, openTerm, System.nanoTime(), operation, done));
    }
    pump();
    return done;
  }

  /**
   * Starts writing, after this process has opened a term.
   *
   * @param unbroken whether this process also opened the previous term. Only then may writes from
   *     before the new term be retried, because their writers' state is still valid
   */
  void open(
      long term,
      boolean unbroken,
      Function<byte[], CompletableFuture<List<OperationResult>>> submit) {
    List<PendingWrite> fenced;
    synchronized (this) {
      log = submit;
      unavailable = null;
      fencedBy = 0;
      openTerm = term;
      if (!unbroken) {
        unbrokenSince = term;
      }
      if (underWay.isEmpty()) {
        waiting.requeueUnanswered();
      }
      fenced = waiting.take(write -> !holds(write));
    }
    pump();
    fenced.forEach(write -> write.done().completeExceptionally(new WriteFencedException(term)));
  }

  /**
   * Called before this process opens a term. Holds all writes, and remembers the term so that the
   * writes which it fences are retried instead of failed.
   */
  synchronized void opening(long term) {
    log = null;
    ownNewestTerm = term;
  }

  /** Holds all writes until the next {@link #open}. */
  synchronized void hold() {
    log = null;
  }

  /**
   * Ends all writes, because another process has opened a newer term. All earlier entries have been
   * applied, so a write is either committed already or never will be, and then fails.
   *
   * @param settled returns the result of an operation that was committed
   */
  void fence(long term, Function<byte[], Optional<OperationResult>> settled) {
    List<PendingWrite> over;
    synchronized (this) {
      if (openTerm == 0 || openTerm > term) {
        return;
      }
      log = null;
      fencedBy = term;
      over = drain();
    }
    for (var write : over) {
      settled
          .apply(write.bytes())
          .ifPresentOrElse(
              write.done()::complete,
              () -> write.done().completeExceptionally(new WriteFencedException(term)));
    }
  }

  /** Fails all waiting writes and, until the next {@link #open}, all new ones. */
  void refuse(JournalUnavailableException reason) {
    List<PendingWrite> failed;
    synchronized (this) {
      log = null;
      unavailable = reason;
      failed = drain();
    }
    failed.forEach(write -> write.done().completeExceptionally(reason));
  }

  /** Completes when all writes submitted before this call have succeeded or failed. */
  synchronized CompletableFuture<Void> settled() {
    return CompletableFuture.allOf(
        all()
            .map(write -> write.done().handle((answer, failure) -> write))
            .toArray(CompletableFuture[]::new));
  }

  /** How long the oldest write has been waiting for its result; zero if there is none. */
  synchronized Duration longestWait() {
    long now = System.nanoTime();
    return Duration.ofNanos(all().mapToLong(write -> now - write.offeredAt()).max().orElse(0));
  }

  private Stream<PendingWrite> all() {
    return Stream.concat(
        underWay.stream().flatMap(batch -> batch.writes().stream()), waiting.all());
  }

  private List<PendingWrite> drain() {
    var all = new ArrayList<PendingWrite>();
    underWay.forEach(batch -> all.addAll(batch.writes()));
    underWay.clear();
    all.addAll(waiting.drain());
    return all;
  }

  private @Nullable RuntimeException refusal(byte[] operation) {
    if (operation.length > LARGEST) {
      return new WriteTooLargeException(operation.length, LARGEST);
    }
    if (unavailable != null) {
      return unavailable;
    }
    if (fencedBy != 0) {
      return new WriteFencedException(fencedBy);
    }
    if (waiting.bytes() + operation.length > limits.waitingBytes()) {
      return new JournalUnavailableException(
          JournalUnavailableException.Reason.OVERLOADED,
          waiting.bytes()
              + " bytes wait to be written (expected: <= "
              + limits.waitingBytes()
              + ")");
    }
    return null;
  }

  /** Submits waiting writes. Runs on one thread at a time, without holding the lock. */
  private void pump() {
    synchronized (this) {
      if (pumping) {
        return;
      }
      pumping = true;
    }
    for (var batch = take(); batch != null; batch = take()) {
      submit(batch);
    }
  }

  private synchronized @Nullable Batch take() {
    if (log == null
        || retryPlanned
        || waiting.isEmpty()
        || underWay.size() >= (waiting.bytes() < limits.overlapBytes() ? 1 : ENTRIES_UNDER_WAY)) {
      pumping = false;
      return null;
    }
    var batch = new Batch(openTerm, log, waiting.next(Math.min(LARGEST, limits.entryBytes())));
    underWay.add(batch);
    return batch;
  }

  private void submit(Batch batch) {
    var operations = batch.writes().stream().map(PendingWrite::bytes).toList();
    var _ =
        batch
            .log()
            .apply(LogEntry.encode(batch.term(), incarnation, operations))
            .whenComplete((outcomes, error) -> answered(batch, error == null ? outcomes : null));
  }

  private void answered(Batch batch, @Nullable List<OperationResult> outcomes) {
    var writes = new ArrayList<PendingWrite>(batch.writes().size());
    var answers = new ArrayList<OperationResult>(batch.writes().size());
    boolean more;
    synchronized (this) {
      if (!underWay.remove(batch)) {
        return;
      }
      for (int i = 0; i < batch.writes().size(); i++) {
        var write = batch.writes().get(i);
        if (outcomes == null || mustRepeat(write, outcomes.get(i))) {
          waiting.unanswered(write);
        } else {
          writes.add(write);
          answers.add(outcomes.get(i));
        }
      }
      if (waiting.hasUnanswered() && underWay.isEmpty()) {
        waiting.requeueUnanswered();
        planRetry();
      }
      more = !waiting.isEmpty();
    }
    if (more) {
      // This thread applies the log. Submitting here could block on a resource that only this
      // thread releases.
      thread.execute(this::pump);
    }
    for (int i = 0; i < writes.size(); i++) {
      writes.get(i).done().complete(answers.get(i));
    }
  }

  /**
   * Whether a write must be retried: it was rejected because this process itself has opened a newer
   * term, or because an earlier write of the same entity is still to be retried.
   */
  private boolean mustRepeat(PendingWrite write, OperationResult operationResult) {
    return switch (operationResult) {
      case OperationResult.Done done -> false;
      case OperationResult.Fenced fenced -> fenced.currentTerm() == ownNewestTerm && holds(write);
      case OperationResult.OutOfSequence other -> waiting.isBehindUnanswered(write);
    };
  }

  /** Whether no other process has been the leader since the write was submitted. */
  private boolean holds(PendingWrite write) {
    return write.term() == 0 || write.term() >= unbrokenSince;
  }

  private void planRetry() {
    if (!retryPlanned) {
      retryPlanned = true;
      CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS, thread)
          .execute(this::retry);
    }
  }

  private void retry() {
    synchronized (this) {
      retryPlanned = false;
    }
    pump();
  }
}
