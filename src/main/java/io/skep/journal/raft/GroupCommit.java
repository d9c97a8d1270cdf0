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
  private static final int MAX_ENTRIES_IN_FLIGHT = 2;
  private static final long RETRY_DELAY_MILLIS = 50;

  /**
   * The maximum size of the writes in one entry, which leaves space for headers. A larger entry
   * makes Ratis step down as the leader, and would do so again at each retry.
   */
  static final int MAX_WRITE_BYTES = GroupConfig.MAX_ENTRY_BYTES - 4_096;

  private final UUID processId;
  private final Limits limits;
  private final Executor executor;
  private final PendingWrites waiting = new PendingWrites();
  private final List<Batch> inFlight = new ArrayList<>();
  private long nextOrder; // numbers the writes
  private long openTerm; // the last term that this process opened; 0 for none
  private long leaderSinceTerm; // since which only this process has led
  private long ownNewestTerm; // the last term that this process began to open
  private long fencedByTerm; // a newer term of another process; 0 for none
  private boolean retryScheduled;
  private boolean submitting;
  private @Nullable Function<byte[], CompletableFuture<List<OperationResult>>> submitEntry;
  private @Nullable JournalUnavailableException unavailable;

  GroupCommit(UUID processId, Limits limits, Executor executor) {
    this.processId = processId;
    this.limits = limits;
    this.executor = executor;
  }

  /**
   * The maximum size of an entry (unless a single write is larger) and of all waiting writes (more
   * are refused as overload), and how many bytes must wait before a second entry is sent.
   */
  record Limits(int entryBytes, long waitingBytes, int overlapBytes) {}

  private record Batch(
      long term,
      Function<byte[], CompletableFuture<List<OperationResult>>> submitEntry,
      List<PendingWrite> writes) {}

  /** Submits an operation. The future completes on the thread that applies the log. */
  CompletableFuture<OperationResult> enqueue(byte[] operation) {
    var done = new CompletableFuture<OperationResult>();
    synchronized (this) {
      var rejection = rejectionOf(operation);
      if (rejection != null) {
        done.completeExceptionally(rejection);
        return done;
      }
      waiting.add(new PendingWrite(nextOrder++, openTerm, System.nanoTime(), operation, done));
    }
    submitWaiting();
    return done;
  }

  /**
   * Starts writing, after this process has opened a term.
   *
   * @param ledPreviousTerm whether this process also opened the previous term. Only then may writes
   *     from before the new term be retried, because their writers' state is still valid
   */
  void open(
      long term,
      boolean ledPreviousTerm,
      Function<byte[], CompletableFuture<List<OperationResult>>> submit) {
    List<PendingWrite> fenced;
    synchronized (this) {
      submitEntry = submit;
      unavailable = null;
      fencedByTerm = 0;
      openTerm = term;
      if (!ledPreviousTerm) {
        leaderSinceTerm = term;
      }
      if (inFlight.isEmpty()) {
        waiting.requeueRetries();
      }
      fenced = waiting.removeMatching(write -> !isStillValid(write));
    }
    submitWaiting();
    fenced.forEach(write -> write.done().completeExceptionally(new WriteFencedException(term)));
  }

  /**
   * Called before this process opens a term. Holds all writes, and remembers the term so that the
   * writes which it fences are retried instead of failed.
   */
  synchronized void beginOpening(long term) {
    submitEntry = null;
    ownNewestTerm = term;
  }

  /** Holds all writes until the next {@link #open}. */
  synchronized void holdWrites() {
    submitEntry = null;
  }

  /**
   * Ends all writes, because another process has opened a newer term. All earlier entries have been
   * applied, so a write is either committed, with a {@code committedResult}, or fails for good.
   */
  void fence(long term, Function<byte[], Optional<OperationResult>> committedResult) {
    List<PendingWrite> abandoned;
    synchronized (this) {
      if (openTerm == 0 || openTerm > term) {
        return;
      }
      submitEntry = null;
      fencedByTerm = term;
      abandoned = drain();
    }
    for (var write : abandoned) {
      committedResult
          .apply(write.encodedOperation())
          .ifPresentOrElse(
              write.done()::complete,
              () -> write.done().completeExceptionally(new WriteFencedException(term)));
    }
  }

  /** Fails all waiting writes and, until the next {@link #open}, all new ones. */
  void refuse(JournalUnavailableException reason) {
    List<PendingWrite> failed;
    synchronized (this) {
      submitEntry = null;
      unavailable = reason;
      failed = drain();
    }
    failed.forEach(write -> write.done().completeExceptionally(reason));
  }

  /** Completes when all writes submitted before this call have succeeded or failed. */
  synchronized CompletableFuture<Void> whenDrained() {
    return CompletableFuture.allOf(
        allWrites()
            .map(write -> write.done().handle((answer, failure) -> write))
            .toArray(CompletableFuture[]::new));
  }

  /** How long the oldest write has been waiting for its result; zero if there is none. */
  synchronized Duration oldestWriteAge() {
    long now = System.nanoTime();
    return Duration.ofNanos(
        allWrites().mapToLong(write -> now - write.submittedAtNanos()).max().orElse(0));
  }

  private Stream<PendingWrite> allWrites() {
    return Stream.concat(
        inFlight.stream().flatMap(batch -> batch.writes().stream()), waiting.all());
  }

  private List<PendingWrite> drain() {
    var all = new ArrayList<PendingWrite>();
    inFlight.forEach(batch -> all.addAll(batch.writes()));
    inFlight.clear();
    all.addAll(waiting.drain());
    return all;
  }

  private @Nullable RuntimeException rejectionOf(byte[] operation) {
    if (operation.length > MAX_WRITE_BYTES) {
      return new WriteTooLargeException(operation.length, MAX_WRITE_BYTES);
    }
    if (unavailable != null) {
      return unavailable;
    }
    if (fencedByTerm != 0) {
      return new WriteFencedException(fencedByTerm);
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
  private void submitWaiting() {
    synchronized (this) {
      if (submitting) {
        return;
      }
      submitting = true;
    }
    for (var batch = nextBatch(); batch != null; batch = nextBatch()) {
      submit(batch);
    }
  }

  private synchronized @Nullable Batch nextBatch() {
    if (submitEntry == null
        || retryScheduled
        || waiting.isEmpty()
        || inFlight.size()
            >= (waiting.bytes() < limits.overlapBytes() ? 1 : MAX_ENTRIES_IN_FLIGHT)) {
      submitting = false;
      return null;
    }
    var batch =
        new Batch(
            openTerm,
            submitEntry,
            waiting.pollBatch(Math.min(MAX_WRITE_BYTES, limits.entryBytes())));
    inFlight.add(batch);
    return batch;
  }

  private void submit(Batch batch) {
    var operations = batch.writes().stream().map(PendingWrite::encodedOperation).toList();
    var _ =
        batch
            .submitEntry()
            .apply(LogEntry.encode(batch.term(), processId, operations))
            .whenComplete((outcomes, error) -> onResult(batch, error == null ? outcomes : null));
  }

  private void onResult(Batch batch, @Nullable List<OperationResult> outcomes) {
    var writes = new ArrayList<PendingWrite>(batch.writes().size());
    var results = new ArrayList<OperationResult>(batch.writes().size());
    boolean hasMore;
    synchronized (this) {
      if (!inFlight.remove(batch)) {
        return;
      }
      for (int i = 0; i < batch.writes().size(); i++) {
        var write = batch.writes().get(i);
        if (outcomes == null || mustRetry(write, outcomes.get(i))) {
          waiting.addRetry(write);
        } else {
          writes.add(write);
          results.add(outcomes.get(i));
        }
      }
      if (waiting.hasRetries() && inFlight.isEmpty()) {
        waiting.requeueRetries();
        scheduleRetry();
      }
      hasMore = !waiting.isEmpty();
    }
    if (hasMore) {
      // This thread applies the log. Submitting here could block on a resource that only this
      // thread releases.
      executor.execute(this::submitWaiting);
    }
    for (int i = 0; i < writes.size(); i++) {
      writes.get(i).done().complete(results.get(i));
    }
  }

  /**
   * Whether a write must be retried: it was rejected because this process itself has opened a newer
   * term, or because an earlier write of the same entity is still to be retried.
   */
  private boolean mustRetry(PendingWrite write, OperationResult operationResult) {
    return switch (operationResult) {
      case OperationResult.Done done -> false;
      case OperationResult.Fenced fenced ->
          fenced.currentTerm() == ownNewestTerm && isStillValid(write);
      case OperationResult.OutOfSequence other -> waiting.hasEarlierRetry(write);
    };
  }

  /** Whether no other process has been the leader since the write was submitted. */
  private boolean isStillValid(PendingWrite write) {
    return write.term() == 0 || write.term() >= leaderSinceTerm;
  }

  private void scheduleRetry() {
    if (!retryScheduled) {
      retryScheduled = true;
      CompletableFuture.delayedExecutor(RETRY_DELAY_MILLIS, TimeUnit.MILLISECONDS, executor)
          .execute(this::retry);
    }
  }

  private void retry() {
    synchronized (this) {
      retryScheduled = false;
    }
    submitWaiting();
  }
}
