package io.skep.journal.raft;

import io.skep.raft.Leadership;
import io.skep.raft.LeadershipNotifier;
import io.skep.raft.group.ManagerGroup;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks this manager's Raft leadership. After an election it "opens" the term: it commits a marker
 * entry that fences the writes of earlier leaders, and then enables writes.
 *
 * <p>Callbacks from Ratis run on Ratis's threads and may be outdated when they are handled. So
 * after each callback, and before this manager acts as the leader, the current state is read from
 * Ratis again on the journal's main thread.
 */
final class LeaderTerm implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderTerm.class);
  private static final long RETRY_DELAY_MILLIS = 50;
  private static final long OPEN_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final String node;
  private final UUID processId; // identifies this process in log entries
  private final GroupCommit groupCommit; // batches this node's writes
  private final EntryApplier applier; // applies committed entries to the store
  private final JournalThreads threads;
  private final Supplier<@Nullable ManagerGroup> localGroup; // null while Raft is stopped
  private final BooleanSupplier mayWrite; // whether there is enough disk space
  private final LeadershipNotifier leadership = new LeadershipNotifier();
  private volatile CompletableFuture<Void> caughtUp = new CompletableFuture<>();
  private volatile long appliedTerm;
  private long lastAttemptNanos = System.nanoTime();

  LeaderTerm(
      String node,
      UUID processId,
      GroupCommit groupCommit,
      EntryApplier applier,
      JournalThreads threads,
      Supplier<@Nullable ManagerGroup> localGroup,
      BooleanSupplier mayWrite) {
    this.node = node;
    this.processId = processId;
    this.groupCommit = groupCommit;
    this.applier = applier;
    this.threads = threads;
    this.localGroup = localGroup;
    this.mayWrite = mayWrite;
    this.appliedTerm = applier.state().openTerm();
    leadership.observeTerm(appliedTerm);
  }

  Leadership leadership() {
    return leadership;
  }

  /** Completes when all acknowledged events have been applied here. */
  CompletableFuture<Void> caughtUp() {
    return caughtUp;
  }

  /** Called when this member may be the leader. Opens its term on the main thread. */
  void onElected() {
    threads.runOnMain(this::openTerm);
  }

  /**
   * Opens a term if this member has been the leader for a while without an open one, as when a late
   * callback has ended the wrong term. Called periodically on the main thread.
   */
  void openTermIfOverdue() {
    var group = localGroup.get();
    if (group != null
        && !leadership.isReady()
        && System.nanoTime() - lastAttemptNanos > OPEN_TIMEOUT_NANOS
        && group.isLeaderReady()) {
      LOG.warn("this member is the leader but has no open term; opening it again");
      openTerm();
    }
  }

  /** Called when another member may be the leader. */
  void onDeposed() {
    groupCommit.holdWrites();
    markNotCaughtUp();
    // Check again later, so that a term which is just being opened does not stay active.
    threads.runOnMain(this::endUnlessLeading);
  }

  /** Stops acting as leader, because the store may lack committed entries or must be reloaded. */
  void markNotCaughtUp() {
    if (caughtUp.isDone()) {
      caughtUp = new CompletableFuture<>();
    }
    leadership.loseLeadership();
  }

  /** Called after entries were applied. Fails pending writes if another process opened a term. */
  void onApplied() {
    var state = applier.state();
    if (state.openTerm() == appliedTerm) {
      return;
    }
    appliedTerm = state.openTerm();
    leadership.observeTerm(state.openTerm());
    if (!state.leaderProcessId().equals(processId)) {
      groupCommit.fence(state.openTerm(), applier::committedResult);
    }
  }

  private void openTerm() {
    var group = localGroup.get();
    if (group == null || !group.isLeaderReady()) {
      return;
    }
    long term;
    try {
      term = group.currentTerm();
    } catch (IOException e) {
      LOG.warn("the Raft member ended before its term could be opened", e);
      return;
    }
    lastAttemptNanos = System.nanoTime();
    leadership.observeTerm(term);
    groupCommit.beginOpening(term);
    var open = new Operation.OpenTerm(term, node, System.currentTimeMillis());
    var _ =
        OperationResult.of(
                group.submit(LogEntry.encode(term, processId, List.of(LogEntry.encode(open)))))
            .whenComplete(
                (outcomes, error) ->
                    threads.runOnMain(() -> onOpenResult(group, term, outcomes, error)));
  }

  private void onOpenResult(
      ManagerGroup group,
      long term,
      @Nullable List<OperationResult> outcomes,
      @Nullable Throwable error) {
    if (!group.isLeaderReady() || !isTermOf(group, term)) {
      LOG.info("term {} ended before it was open", term);
      return;
    }
    if (outcomes != null && outcomes.getFirst() instanceof OperationResult.Done done) {
      if (mayWrite.getAsBoolean()) {
        // For OpenTerm, index() is a flag: 1 if this process also opened the previous term.
        groupCommit.open(term, done.index() == 1, entry -> OperationResult.of(group.submit(entry)));
      }
      caughtUp.complete(null);
      leadership.becomeLeader(term);
      LOG.info("term {} is open", term);
      endUnlessLeading();
    } else {
      LOG.warn("term {} could not be opened: {}", term, outcomes, error);
      var _ = threads.main().schedule(this::openTerm, RETRY_DELAY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void endUnlessLeading() {
    var group = localGroup.get();
    if (leadership.isReady()
        && (group == null || !group.isLeaderReady() || !isTermOf(group, leadership.term()))) {
      groupCommit.holdWrites();
      markNotCaughtUp();
    }
  }

  private static boolean isTermOf(ManagerGroup group, long term) {
    try {
      return group.currentTerm() == term;
    } catch (IOException stopped) {
      return false;
    }
  }

  @Override
  public void close() {
    leadership.close();
  }
}
