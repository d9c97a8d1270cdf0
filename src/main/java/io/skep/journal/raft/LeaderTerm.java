package io.skep.journal.raft;

import io.skep.raft.Leadership;
import io.skep.raft.LeadershipSignals;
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
  private static final long REOPEN_MILLIS = 50;
  private static final long MISSED_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final String node;
  private final UUID incarnation;
  private final GroupCommit commit;
  private final Applier applier;
  private final JournalThreads threads;
  private final Supplier<@Nullable ManagerGroup> running;
  private final BooleanSupplier mayWrite;
  private final LeadershipSignals leadership = new LeadershipSignals();
  private volatile CompletableFuture<Void> caughtUp = new CompletableFuture<>();
  private volatile long appliedTerm;
  private long triedAt = System.nanoTime();

  /**
   * Creates the tracker, initially without leadership.
   *
   * @param incarnation identifies this process in log entries
   * @param running returns the local Raft member, or null while it is stopped
   * @param mayWrite whether there is enough disk space; checked when a term has been opened
   */
  LeaderTerm(
      String node,
      UUID incarnation,
      GroupCommit commit,
      Applier applier,
      JournalThreads threads,
      Supplier<@Nullable ManagerGroup> running,
      BooleanSupplier mayWrite) {
    this.node = node;
    this.incarnation = incarnation;
    this.commit = commit;
    this.applier = applier;
    this.threads = threads;
    this.running = running;
    this.mayWrite = mayWrite;
    this.appliedTerm = applier.state().openTerm();
    leadership.seen(appliedTerm);
  }

  Leadership leadership() {
    return leadership;
  }

  /** Completes when all acknowledged events have been applied here. */
  CompletableFuture<Void> caughtUp() {
    return caughtUp;
  }

  /** Called when this member may be the leader. Opens its term on the main thread. */
  void elected() {
    threads.later(this::open);
  }

  /**
   * Opens a term if this member has been the leader for a while without one, which happens if a
   * late callback ended the wrong term. Called periodically on the main thread.
   */
  void look() {
    var group = running.get();
    if (group != null
        && !leadership.isReady()
        && System.nanoTime() - triedAt > MISSED_NANOS
        && group.isLeaderReady()) {
      LOG.warn("this member is the leader but has no open term; opening it again");
      open();
    }
  }

  /** Called when another member may be the leader. */
  void deposed() {
    commit.hold();
    behind();
    // Check again later, so that a term which is just being opened does not stay active.
    threads.later(this::endUnlessLeading);
  }

  /** Gives up readiness, because the store may lack committed entries or must be reloaded. */
  void behind() {
    if (caughtUp.isDone()) {
      caughtUp = new CompletableFuture<>();
    }
    leadership.lost();
  }

  /** Called after entries were applied. Fences local writes if another process opened a term. */
  void applied() {
    var state = applier.state();
    if (state.openTerm() == appliedTerm) {
      return;
    }
    appliedTerm = state.openTerm();
    leadership.seen(state.openTerm());
    if (!state.opener().equals(incarnation)) {
      commit.fence(state.openTerm(), applier::settled);
    }
  }

  private void open() {
    var group = running.get();
    if (group == null || !group.isLeaderReady()) {
      return;
    }
    long term;
    try {
      term = group.term();
    } catch (IOException e) {
      LOG.warn("the Raft member ended before its term could be opened", e);
      return;
    }
    triedAt = System.nanoTime();
    leadership.seen(term);
    commit.opening(term);
    var open = new Operation.OpenTerm(term, node, System.currentTimeMillis());
    var _ =
        OperationResult.of(
                group.submit(LogEntry.encode(term, incarnation, List.of(LogEntry.encode(open)))))
            .whenComplete(
                (outcomes, error) -> threads.later(() -> opened(group, term, outcomes, error)));
  }

  private void opened(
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
        // The result is 1 if this process also opened the previous term.
        commit.open(term, done.index() == 1, entry -> OperationResult.of(group.submit(entry)));
      }
      caughtUp.complete(null);
      leadership.opened(term);
      LOG.info("term {} is open", term);
      endUnlessLeading();
    } else {
      LOG.warn("term {} could not be opened: {}", term, outcomes, error);
      var _ = threads.main().schedule(this::open, REOPEN_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void endUnlessLeading() {
    var group = running.get();
    if (leadership.isReady()
        && (group == null || !group.isLeaderReady() || !isTermOf(group, leadership.term()))) {
      commit.hold();
      behind();
    }
  }

  private static boolean isTermOf(ManagerGroup group, long term) {
    try {
      return group.term() == term;
    } catch (IOException ended) {
      return false;
    }
  }

  @Override
  public void close() {
    leadership.close();
  }
}
