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

  private static final long HAND_OVER_MILLIS = 1_500;

  /** The disk space needed to start the member: a log segment and a few small files. */
  private static final long START_BYTES = 6L << 20;

  /** The space needed to restart after a store failure, when the store must flush its memory. */
  private static final long FLUSH_BYTES = 40L << 20;

  private static final long ROOM_MILLIS = 10_000;
  private static final long ROOM_POLL_MILLIS = 20;

  private final RaftJournalConfig config;
  private final EventStore store;
  private final Applier applier;
  private final StoreEventLog log;
  private final JournalThreads threads = new JournalThreads();
  private final DiskSpace disk;
  private final DiskReserve reserve;
  private final LowSpace lowSpace = new LowSpace();
  private final Checkpoints checkpoints;
  private final GroupCommit commit;
  private final LeaderTerm term;
  private final RaftManagers managers;
  private final CommitNotifier news;
  private volatile @Nullable ManagerGroup group;
  private boolean broken;
  private boolean removed;
  private boolean storeFailed;
  private long newestTerm = -1;
  private volatile @Nullable JournalUnavailableException unavailable;

  JournalServer(
      RaftJournalConfig config,
      EventStore store,
      Applier applier,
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
            () -> threads.later(this::purge));
    this.news = new CommitNotifier(threads, () -> group);
    var incarnation = UUID.randomUUID();
    this.commit =
        new GroupCommit(
            incarnation,
            new GroupCommit.Limits(
                config.limits().entryBytes(), config.limits().waitingBytes(), OVERLAP_BYTES),
            threads.commits());
    this.term =
        new LeaderTerm(
            config.node(), incarnation, commit, applier, threads, () -> group, this::mayWrite);
  }

  /** Starts the member. On a full disk, an existing journal opens anyway and retries later. */
  void start(boolean isNew) throws IOException {
    try {
      if (!disk.isEnough()) {
        var _ = reserve.provide(START_BYTES);
      }
      requireWritableStore();
      group = startGroup(false);
    } catch (IOException | RuntimeException e) {
      if (isNew || config.start() == GroupConfig.Start.FORCE_NEW_GROUP || !DiskSpace.isRefusal(e)) {
        throw e;
      }
      failed(e);
    }
    // The member may have been elected before the group was assigned, so check again.
    term.elected();
    long pause = managers.lookInterval().toMillis();
    var _ = threads.main().scheduleWithFixedDelay(this::watch, pause, pause, TimeUnit.MILLISECONDS);
  }

  private void requireWritableStore() throws IOException {
    if (store.isReadOnly()) {
      throw new IOException(disk.refusal());
    }
  }

  /**
   * Lets a journal with a full disk write a little from its disk reserve, for a request that may
   * free space. See {@link io.skep.journal.SwarmJournal#makeRoom}.
   */
  CompletionStage<Void> makeRoom() {
    if (!config.reserves() || (unavailable == null && disk.isEnough())) {
      return CompletableFuture.completedStage(null);
    }
    var done =
        new CompletableFuture<Void>().completeOnTimeout(null, ROOM_MILLIS, TimeUnit.MILLISECONDS);
    threads.later(
        () -> {
          lowSpace.asked();
          if (isFull() && !isStopped()) {
            term.elected();
          }
          watch();
          awaitRoom(done);
        });
    // Asynchronous, so that the caller does not continue on the journal's main thread.
    return done.thenRunAsync(() -> {});
  }

  private void awaitRoom(CompletableFuture<Void> done) {
    boolean follows = managers.leader().filter(leader -> !leader.equals(config.node())).isPresent();
    if (!isFull() || follows || (isStopped() && !lowSpace.hasStarts())) {
      done.complete(null);
    } else if (!done.isDone()) {
      threads.afterMillis(ROOM_POLL_MILLIS, () -> awaitRoom(done));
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
    return term.leadership();
  }

  Managers managers() {
    return managers;
  }

  Optional<JournalUnavailableException> unavailable() {
    return Optional.ofNullable(unavailable);
  }

  /** Completes when all acknowledged events are applied here, so that entities may recover. */
  CompletableFuture<Void> caughtUp() {
    return term.caughtUp();
  }

  GroupCommit commit() {
    return commit;
  }

  @Override
  public void applied(List<EventStore.IndexedRow> events) {
    term.applied();
    log.applied(events);
    if (term.leadership().isReady()) {
      news.committed();
    }
  }

  /** The size of the store, without deleted payloads that await compaction. */
  long storedBytes() {
    return Math.max(0, store.bytes() + store.unflushedBytes() - checkpoints.unused());
  }

  long flushedBytes() {
    return Math.max(0, store.bytes() - checkpoints.unused());
  }

  CommitNotifier news() {
    return news;
  }

  @Override
  public void installed() {
    term.applied();
    log.moreInStore();
  }

  @Override
  public void elected() {
    term.elected();
  }

  @Override
  public void deposed() {
    term.deposed();
  }

  @Override
  public void groupChanged() {
    managers.look();
  }

  @Override
  public void removed() {
    threads.later(this::endRemoved);
  }

  private void endRemoved() {
    if (!removed) {
      removed = true;
      refuse(Reason.REMOVED, config.node() + " is no longer a manager of its group");
      term.behind();
      managers.toldRemoved();
    }
  }

  @Override
  public void diverged() {
    refuse(
        Reason.DIVERGED,
        "this manager has events that the leader lacks, as after another manager was put back to a"
            + " snapshot. It keeps them, and does not follow that leader. Choose which events to go"
            + " on with, as in \"A manager was put back\" in docs/reference/recovery.md.");
    stopMember(false);
  }

  @Override
  public void failed(Throwable cause) {
    var reason = disk.wasMissing(cause) ? Reason.DISK_FULL : Reason.IO_ERROR;
    refuse(reason, "the journal cannot write to " + config.dir() + ": " + cause.getMessage());
    stopMember(cause instanceof StoreFailedException);
  }

  private void stopMember(boolean ofStore) {
    term.behind();
    threads.later(
        () -> {
          broken = true;
          storeFailed |= ofStore;
          endBroken();
        });
  }

  /**
   * Stops the Raft member after a failure. A member that cannot write would still respond to the
   * leader, which would count it for the majority and wait for it at each write.
   */
  private void endBroken() {
    var running = group;
    if (running != null) {
      newestTerm = running.newestTerm();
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
    refuse(Reason.CLOSED, "the journal in " + config.dir() + " is closed");
    term.close();
    // Spares the other managers an election timeout. If the transfer fails, they hold an election.
    managers
        .handOver()
        .toCompletableFuture()
        .completeOnTimeout(null, HAND_OVER_MILLIS, TimeUnit.MILLISECONDS)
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
      checkpoints.make();
    }
    return null;
  }

  private ManagerGroup startGroup(boolean again) throws IOException {
    return new MemberStart(config, applier, checkpoints, this, disk::isEnough)
        .start(newestTerm, again);
  }

  private void purge() {
    var running = group;
    if (running != null) {
      var _ = running.purgeBehindCheckpoint().whenComplete((reply, error) -> purged(error));
    }
  }

  private static void purged(@Nullable Throwable error) {
    if (error != null) {
      LOG.warn("the Raft log was not purged behind the checkpoint", error);
    }
  }

  /** Whether the small write allowance for a nearly full disk is not used up yet. */
  private boolean mayWriteLittle() {
    return config.reserves() && lowSpace.mayWrite(checkpoints.loggedInAll());
  }

  private boolean mayWrite() {
    if (disk.isEnough() || mayWriteLittle()) {
      unavailable = null;
      return true;
    }
    return false;
  }

  private void watch() {
    managers.look();
    try {
      var running = group;
      if (running != null) {
        running.keepNotes();
      }
      if (unavailable == null) {
        watchHealthy(running);
      } else if (isFull() && isStopped()) {
        restartIfPossible(running);
      } else if (isFull() && disk.isEnoughToResume()) {
        resume();
      }
      if (term.leadership().isReady()
          && !disk.isEnough()
          && lowSpace.mayOfferLeadership(System.nanoTime())) {
        managers.offerLeadership();
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("the journal in {} is still unavailable", config.dir(), e);
    }
  }

  private void watchHealthy(@Nullable ManagerGroup running) {
    if (disk.isEnoughToResume()) {
      lowSpace.ended();
      threads.checkpoints().execute(reserve::grow);
    }
    if (!disk.isEnough() && !(term.leadership().isReady() && mayWriteLittle())) {
      refuse(
          Reason.DISK_FULL,
          "less than %d bytes are free in %s: writes are refused until there is more"
              .formatted(config.limits().minFreeBytes(), config.dir()));
    } else if (running != null && !running.isAlive() && running.isRemoved()) {
      endRemoved();
    } else if (running != null && !running.isAlive()) {
      failed(new IOException("the Raft member has stopped"));
    } else {
      term.look();
    }
  }

  private void resume() {
    if (managers.leader().filter(leader -> !leader.equals(config.node())).isPresent()) {
      // Another manager is the leader. This one checks the disk again when it is elected.
      unavailable = null;
    }
    term.elected();
  }

  private void restartIfPossible(@Nullable ManagerGroup running) throws IOException {
    long needed = storeFailed ? FLUSH_BYTES : START_BYTES;
    boolean hasSpace = disk.isEnoughToResume() && disk.writable(needed) == needed;
    if (!hasSpace && !(config.reserves() && lowSpace.mayStart())) {
      return;
    }
    if (running != null) {
      newestTerm = running.newestTerm();
      running.close();
    }
    group = null;
    if (!hasSpace && !reserve.provide(needed)) {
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

  private void refuse(Reason reason, String message) {
    String remedy =
        reason == Reason.DISK_FULL && config.reserves() && !DiskSpace.isReadOnly(message)
            ? "; free some space there (removing a service or scaling it down still works)"
            : "";
    var why = new JournalUnavailableException(reason, message + remedy);
    unavailable = why;
    if (reason == Reason.CLOSED || reason == Reason.REMOVED) {
      LOG.info(message);
    } else {
      LOG.error(why.getMessage());
    }
    commit.refuse(why);
  }
}
