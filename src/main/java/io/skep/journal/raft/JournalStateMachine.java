package io.skep.journal.raft;

import io.skep.journal.EventUnreadableException;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.TermOpened;
import java.io.IOException;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * The Ratis state machine of the journal. Passes entries to the {@link EntryApplier} in log order
 * and notifies the {@link Listener} about the state of this member.
 *
 * <p>A new instance is created for each start of the Raft server. If an entry cannot be applied,
 * the server stops, because continuing would leave a gap. After a restart the store may be ahead of
 * the last checkpoint (Raft snapshot); entries that the store already has are skipped.
 */
final class JournalStateMachine extends BaseStateMachine {
  private final EntryApplier applier;
  private final Checkpoints checkpoints;
  private final Listener listener;
  private volatile boolean hasDiverged;
  private volatile TermOpened lastOpenedTerm = new TermOpened(0, ""); // a leader's first event

  JournalStateMachine(EntryApplier applier, Checkpoints checkpoints, Listener listener) {
    this.applier = applier;
    this.checkpoints = checkpoints;
    this.listener = listener;
  }

  /** Callbacks for changes of this member's state. They must not block. */
  interface Listener {
    /** These events are in the store and can be read. */
    void onApplied(java.util.List<EventStore.IndexedRow> events);

    /** This member was elected and has applied all earlier entries. */
    void onElected();

    void onLeadershipLost();

    /** A checkpoint from the leader was installed. Its events bypassed {@link #onApplied}. */
    void onCheckpointInstalled();

    /** The leader or the members may have changed. */
    void onGroupChanged();

    /** This member was removed from the group and has stopped. */
    void onRemoved();

    /** The leader lacks entries that this member has applied, so its entries are rejected. */
    void onDiverged();

    /** The disk of the Raft log or the store has failed. No more entries are applied. */
    void onFailed(Throwable cause);
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(server, group, storage);
    getLifeCycle()
        .startAndTransition(
            () -> {
              var state = applier.state();
              checkpoints.load(storage.getStorageDir().getStateMachineDir().toPath());
              setLastAppliedTermIndex(TermIndex.valueOf(state.appliedTerm(), state.appliedIndex()));
            });
  }

  /** Whether to pass a leader's request on to Ratis; never again after {@code onDiverged}. */
  boolean mayAppend(AppendEntriesRequestProto request) {
    // Read the store before the term: a leader of that term or later must have all stored entries.
    if (!hasDiverged
        && (Divergence.isRevealedBy(request, applier.state()) || isSecondLeader(request))
        && request.getLeaderTerm() >= currentTerm()) {
      hasDiverged = true;
      listener.onDiverged();
    }
    return !hasDiverged;
  }

  /** Whether the store records another leader for the request's term. */
  private boolean isSecondLeader(AppendEntriesRequestProto request) {
    try {
      if (lastOpenedTerm.term() != applier.state().openTerm()) {
        applier.lastOpenedTerm().ifPresent(term -> lastOpenedTerm = term);
      }
      return Divergence.isRevealedBy(request, lastOpenedTerm);
    } catch (StoreFailedException | EventUnreadableException | JournalUnavailableException e) {
      return false; // The leader's next entry would reveal the divergence too.
    }
  }

  private long currentTerm() {
    try {
      return getServer().join().getDivision(getGroupId()).getInfo().getCurrentTerm();
    } catch (IOException stopped) {
      return Long.MAX_VALUE;
    }
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    var log = transaction.getLogEntry();
    if (log.getIndex() <= applier.state().appliedIndex()) {
      return CompletableFuture.completedFuture(Message.EMPTY);
    }
    var data = log.getStateMachineLogEntry().getLogData();
    EntryApplier.ApplyResult applied;
    try {
      applied = applier.apply(log.getTerm(), log.getIndex(), LogEntry.decode(data.toByteArray()));
    } catch (RuntimeException e) {
      listener.onFailed(e);
      throw e;
    }
    updateLastAppliedTermIndex(log.getTerm(), log.getIndex());
    checkpoints.recordLogged(data.size());
    checkpoints.recordFreed(applied.freedBytes());
    if (!applied.events().isEmpty()) {
      listener.onApplied(applied.events());
    }
    var reply = UnsafeByteOperations.unsafeWrap(OperationResult.encode(applied.outcomes()));
    return CompletableFuture.completedFuture(Message.valueOf(reply));
  }

  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    if (index > applier.state().appliedIndex()) {
      applier.skip(term, index);
      updateLastAppliedTermIndex(term, index);
    }
  }

  /** Called when Ratis has received a checkpoint; no entries are applied until it is installed. */
  @Override
  public void pause() {
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    getLifeCycle().transition(LifeCycle.State.PAUSED);
  }

  @Override
  public void reinitialize() throws IOException {
    try {
      checkpoints.reload();
      var received = checkpoints.newest();
      if (received != null && received.getIndex() > applier.state().appliedIndex()) {
        applier.install(received.directory());
      }
      var state = applier.state();
      setLastAppliedTermIndex(TermIndex.valueOf(state.appliedTerm(), state.appliedIndex()));
      getLifeCycle().startAndTransition(() -> {});
    } catch (IOException | RuntimeException e) {
      listener.onFailed(e);
      throw e;
    }
    listener.onCheckpointInstalled();
  }

  /** Returns the index of the latest background checkpoint, up to which Ratis purges the log. */
  @Override
  public long takeSnapshot() {
    var newest = checkpoints.newest();
    return newest == null ? RaftLog.INVALID_LOG_INDEX : newest.getIndex();
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    return checkpoints.newest();
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return checkpoints;
  }

  @Override
  public void notifyLeaderReady() {
    listener.onElected();
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    listener.onLeadershipLost();
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
    if (!member.getPeerId().equals(leader)) {
      listener.onLeadershipLost();
    }
    listener.onGroupChanged();
  }

  @Override
  public void notifyConfigurationChanged(
      long term, long index, RaftConfigurationProto configuration) {
    listener.onGroupChanged();
  }

  /** Ratis passes {@code allServer} as true on close, and as false if the member was removed. */
  @Override
  public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
    if (!allServer) {
      listener.onRemoved();
    }
  }

  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto failed) {
    listener.onFailed(cause);
  }

  @Override
  public void close() {
    getLifeCycle().checkStateAndClose(() -> {});
  }
}
