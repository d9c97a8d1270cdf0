package io.skep.journal.raft;

import io.skep.journal.JournalUnavailableException;
import io.skep.journal.JournalUnavailableException.Reason;
import io.skep.raft.GroupConfig;
import io.skep.raft.Leadership;
import io.skep.raft.Managers;
import io.skep.raft.group.ManagerGroup;
import io.skep.raft.group.RaftManagers;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the journal's Raft member (a Ratis server). Enables writes after an election, monitors the
 * disk, and restarts the member when a full disk has space again.
 *
 * <p>All decisions are made on the journal's main thread; callbacks from Ratis are passed on to
 * that thread.
 */
final class JournalServer implements JournalStateMachine.Listener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(JournalServer.class);

  /** How many bytes must be waiting before a second Raft entry is sent in parallel. */
  private static final int OVERLAP_BYTES = 32 * 1024;

  private static final long TRANSFER_TIMEOUT_MILLIS = 1_500;

  /** The disk space needed to start the member: a log segment and a few small files. */
  private static final long START_BYTES = 6L << 20;

  /** The space needed to restart after a store failure, when the store must flush its memory. */
  private static final long FLUSH_BYTES = 40L << 20;

  private static final long SPACE_TIMEOUT_MILLIS = 10_000;
  private static final long SPACE_POLL_MILLIS = 20;

  private final RaftJournalConfig config;
  private final EventStore store;
  private final EntryApplier applier;
  private final StoreEventLog log;
  private final JournalThreads threads = new JournalThreads();
  private final DiskSpace disk; // isEnough: the configured minimum is free
  private final DiskReserve reserve;
  private final LowSpacePolicy lowSpace = new LowSpacePolicy();
  private final Checkpoints checkpoints; // the Raft snapshots
  private final GroupCommit groupCommit;
  private final LeaderTerm leaderTerm; // onElected() enables writes if this member leads
  private final RaftManagers managers;
  private final CommitNotifier commitNotifier;
  private volatile @Nullable ManagerGroup group;
  private boolean broken; // The member has failed, and has not been restarted.
  private boolean removed;
  private boolean storeFailed;
  private long newestTerm = -1; // when the member last stopped
  private volatile @Nullable JournalUnavailableException unavailable;

  JournalServer(
      RaftJournalConfig config,
      EventStore store,
      EntryApplier applier,
      StoreEventLog log,
      DiskSpace disk,
      DiskReserve reserve) {
    this.config = config;
    this.store = store;
    this.applier = applier;
    this.log = log;
    this.managers = new RaftManagers(config.node(), config.limits().electionTimeout(), () -> group);
    this.disk = disk;
    this.reserve = reserve;
    this.checkpoints =
        new Checkpoints(
            store,
            threads.checkpoints(),
            config.limits().checkpointBytes(),
            () -> threads.runOnMain(this::purgeRaftLog));
    this.commitNotifier = new CommitNotifier(threads, () -> group);
    var processId = UUID.randomUUID();
    this.groupCommit =
        new GroupCommit(
            processId,
            new GroupCommit.Limits(
                config.limits().entryBytes(), config.limits().waitingBytes(), OVERLAP_BYTES),
            threads.commits());
    this.leaderTerm =
        new LeaderTerm(
            config.node(), processId, groupCommit, applier, threads, () -> group, this::mayWrite);
  }

  /** Starts the member. On a full disk, an existing journal opens anyway and retries later. */
  void start(boolean isNew) throws IOException {
    try {
      if (!disk.isEnough()) {
        var _ = reserve.releaseFor(START_BYTES);
      }
      requireWritableStore();
      group = startGroup(false);
    } catch (IOException | RuntimeException e) {
      if (isNew
          || config.start() == GroupConfig.Start.FORCE_NEW_GROUP
          || !DiskSpace.isFullOrReadOnly(e)) {
        throw e;
      }
      onFailed(e);
    }
    // The member may have been elected before the group was assigned, so check again.
    leaderTerm.onElected();
    long intervalMillis = managers.pollInterval().toMillis();
    var _ =
        threads
            .main()
            .scheduleWithFixedDelay(
                this::monitor, intervalMillis, intervalMillis, TimeUnit.MILLISECONDS);
  }

  private void requireWritableStore() throws IOException {
    if (store.isReadOnly()) {
      throw new IOException(disk.writeErrorMessage());
    }
  }

  /** Frees part of the disk reserve (preallocated files) for a request that may free space. */
  CompletionStage<Void> releaseDiskReserve() {
    if (!config.hasDiskReserve() || (unavailable == null && disk.isEnough())) {
      return CompletableFuture.completedStage(null);
    }
    var done =
        new CompletableFuture<Void>()
            .completeOnTimeout(null, SPACE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    threads.runOnMain(
        () -> {
          lowSpace.grantCleanupAllowance(); // a few more writes and restarts despite the full disk
          if (isFull() && !isStopped()) {
            leaderTerm.onElected();
          }
          monitor();
          awaitSpace(done);
        });
    // Asynchronous, so that the caller does not continue on the journal's main thread.
    return done.thenRunAsync(() -> {});
  }

  private void awaitSpace(CompletableFuture<Void> done) {
    boolean isFollower =
        managers.leader().filter(leader -> !leader.equals(config.node())).isPresent();
    if (!isFull() || isFollower || (isStopped() && !lowSpace.hasRestartsLeft())) {
      done.complete(null);
    } else if (!done.isDone()) {
      threads.scheduleOnMain(SPACE_POLL_MILLIS, () -> awaitSpace(done));
    }
  }

  private boolean isFull() {
    var current = unavailable;
    return current != null && current.reason() == Reason.DISK_FULL;
  }

  private boolean isStopped() {
    var running = group;
    return running == null || broken || !running.isAlive();
  }

  Leadership leadership() {
    return leaderTerm.leadership();
  }

  Managers managers() {
    return managers;
  }

  Optional<JournalUnavailableException> unavailable() {
    return Optional.ofNullable(unavailable);
  }

  /** Completes when all acknowledged events are applied here, so that entities may recover. */
  CompletableFuture<Void> caughtUp() {
    return leaderTerm.caughtUp();
  }

  GroupCommit groupCommit() {
    return groupCommit;
  }

  @Override
  public void onApplied(List<EventStore.IndexedRow> events) {
    leaderTerm.onApplied();
    log.onApplied(events);
    if (leaderTerm.leadership().isReady()) {
      commitNotifier.onCommit();
    }
  }

  /** The size of the store, without deleted payloads that await compaction. */
  long storedBytes() {
    return Math.max(0, store.bytes() + store.unflushedBytes() - checkpoints.garbageBytes());
  }

  long flushedBytes() {
    return Math.max(0, store.bytes() - checkpoints.garbageBytes());
  }

  CommitNotifier commitNotifier() {
    return commitNotifier;
  }

  @Override
  public void onCheckpointInstalled() {
    leaderTerm.onApplied();
    log.wakeSubscribers();
  }

  @Override
  public void onElected() {
    leaderTerm.onElected();
  }

  @Override
  public void onLeadershipLost() {
    leaderTerm.onDeposed();
  }

  @Override
  public void onGroupChanged() {
    managers.poll();
  }

  @Override
  public void onRemoved() {
    threads.runOnMain(this::handleRemoval);
  }

  private void handleRemoval() {
    if (!removed) {
      removed = true;
      refuseWrites(Reason.REMOVED, config.node() + " is no longer a manager of its group");
      leaderTerm.markNotCaughtUp();
      managers.onRemoved();
    }
  }

  @Override
  public void onDiverged() {
    refuseWrites(
        Reason.DIVERGED,
        "this manager has events that the leader lacks, as after another manager was reverted to a"
            + " snapshot. It keeps them, and does not follow that leader. Choose which events to go"
            + " on with, as in \"A manager was reverted to a snapshot\" in docs/reference/recovery.md.");
    stopMember(false);
  }

  @Override
  public void onFailed(Throwable cause) {
    var reason = disk.isCausedByFullDisk(cause) ? Reason.DISK_FULL : Reason.IO_ERROR;
    refuseWrites(reason, "the journal cannot write to " + config.dir() + ": " + cause.getMessage());
    stopMember(cause instanceof StoreFailedException);
  }

  private void stopMember(boolean isStoreFailure) {
    leaderTerm.markNotCaughtUp();
    threads.runOnMain(
        () -> {
          broken = true;
          storeFailed |= isStoreFailure;
          closeFailedMember();
        });
  }

  /**
   * Stops the Raft member after a failure. A member that cannot write would still respond to the
   * leader, which would count it for the majority and wait for it at each write.
   */
  private void closeFailedMember() {
    var running = group;
    if (running != null) {
      newestTerm = running.termIfRunning();
      group = null;
      try {
        running.close();
      } catch (IOException e) {
        LOG.warn("the Raft member in {} did not close cleanly", config.dir(), e);
      }
    }
  }

  @Override
  public void close() {
    refuseWrites(Reason.CLOSED, "the journal in " + config.dir() + " is closed");
    leaderTerm.close();
    // Spares the other managers an election timeout. If the transfer fails, they hold an election.
    managers
        .handOver()
        .toCompletableFuture()
        .completeOnTimeout(null, TRANSFER_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .join();
    managers.close();
    try {
      threads.main().submit(this::closeGroup).get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      LOG.error("the journal in {} did not close cleanly", config.dir(), e.getCause());
    }
    threads.close();
  }

  private @Nullable Void closeGroup() throws IOException {
    var running = group;
    group = null;
    if (running != null) {
      running.close();
    }
    if (!broken && disk.isEnough()) {
      checkpoints.create();
    }
    return null;
  }

  private ManagerGroup startGroup(boolean isRestart) throws IOException {
    return new MemberStarter(config, applier, checkpoints, this, disk::isEnough)
        .start(newestTerm, isRestart);
  }

  private void purgeRaftLog() {
    var running = group;
    if (running != null) {
      var _ = running.purgeLog().whenComplete((reply, error) -> logPurgeFailure(error));
    }
  }

  private static void logPurgeFailure(@Nullable Throwable error) {
    if (error != null) {
      LOG.warn("the Raft log was not purged behind the checkpoint", error);
    }
  }

  /** Whether the small write allowance for a nearly full disk is not used up yet. */
  private boolean hasLowSpaceAllowance() {
    return config.hasDiskReserve() && lowSpace.mayWrite(checkpoints.totalLoggedBytes());
  }

  private boolean mayWrite() {
    if (disk.isEnough() || hasLowSpaceAllowance()) {
      unavailable = null;
      return true;
    }
    return false;
  }

  /** Runs periodically: refuses writes after a failure, and resumes them when there is space. */
  private void monitor() {
    managers.poll();
    try {
      var running = group;
      if (running != null) {
        running.backUpMetadata();
      }
      if (unavailable == null) {
        monitorWhileAvailable(running);
      } else if (isFull() && isStopped()) {
        restartIfPossible(running);
      } else if (isFull() && disk.isEnoughToResume()) {
        resumeWrites();
      }
      if (leaderTerm.leadership().isReady()
          && !disk.isEnough()
          && lowSpace.mayOfferLeadership(System.nanoTime())) {
        managers.offerLeadership(); // Another manager may have more space.
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("the journal in {} is still unavailable", config.dir(), e);
    }
  }

  private void monitorWhileAvailable(@Nullable ManagerGroup running) {
    if (disk.isEnoughToResume()) {
      lowSpace.reset();
      threads.checkpoints().execute(reserve::grow);
    }
    if (!disk.isEnough() && !(leaderTerm.leadership().isReady() && hasLowSpaceAllowance())) {
      refuseWrites(
          Reason.DISK_FULL,
          "less than %d bytes are free in %s: writes are refused until there is more"
              .formatted(config.limits().minFreeBytes(), config.dir()));
    } else if (running != null && !running.isAlive() && running.isRemoved()) {
      handleRemoval();
    } else if (running != null && !running.isAlive()) {
      onFailed(new IOException("the Raft member has stopped"));
    } else {
      leaderTerm.openTermIfOverdue();
    }
  }

  private void resumeWrites() {
    if (managers.leader().filter(leader -> !leader.equals(config.node())).isPresent()) {
      // Another manager is the leader. This one checks the disk again when it is elected.
      unavailable = null;
    }
    leaderTerm.onElected();
  }

  private void restartIfPossible(@Nullable ManagerGroup running) throws IOException {
    long neededBytes = storeFailed ? FLUSH_BYTES : START_BYTES;
    boolean hasSpace =
        disk.isEnoughToResume() && disk.probeWritableBytes(neededBytes) == neededBytes;
    if (!hasSpace && !(config.hasDiskReserve() && lowSpace.tryConsumeRestart())) {
      return;
    }
    if (running != null) {
      newestTerm = running.termIfRunning();
      running.close();
    }
    group = null;
    if (!hasSpace && !reserve.releaseFor(neededBytes)) {
      return;
    }
    LOG.info("{} has free space again: restarting the Raft member", config.dir());
    if (storeFailed || store.isReadOnly()) {
      store.reopen();
      applier.reload();
      requireWritableStore();
      storeFailed = false;
    }
    group = startGroup(true);
    broken = false;
  }

  private void refuseWrites(Reason reason, String message) {
    String remedy =
        reason == Reason.DISK_FULL && config.hasDiskReserve() && !DiskSpace.isReadOnly(message)
            ? "; free some space there (removing a service or scaling it down still works)"
            : "";
    var error = new JournalUnavailableException(reason, message + remedy);
    unavailable = error;
    if (reason == Reason.CLOSED || reason == Reason.REMOVED) {
      LOG.info(message);
    } else {
      LOG.error(error.getMessage());
    }
    groupCommit.refuse(error);
  }
}
