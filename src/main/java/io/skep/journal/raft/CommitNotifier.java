package io.skep.journal.raft;

import io.skep.raft.group.ManagerGroup;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes sure that Raft followers learn the leader's commit index promptly.
 *
 * <p>Usually the next log entry carries the index. If no entry follows within a short delay, the
 * leader sends an extra heartbeat. The delay saves most of these heartbeats.
 */
final class CommitNotifier {
  /** A longer delay saves more heartbeats; a shorter one shows writes sooner on followers. */
  private static final long NOTIFY_DELAY_MILLIS = 20;

  private static final long MAX_BACKOFF_MILLIS = 5_000;

  private final JournalThreads threads;

  /** Returns the local Raft member, or null while it is stopped. */
  private final Supplier<@Nullable ManagerGroup> currentMember;

  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final AtomicLong latestRound = new AtomicLong();
  private volatile long committedAt; // by System.nanoTime()

  CommitNotifier(JournalThreads threads, Supplier<@Nullable ManagerGroup> currentMember) {
    this.threads = threads;
    this.currentMember = currentMember;
  }

  void onCommit() {
    committedAt = System.nanoTime();
    var group = currentMember.get();
    if (group != null && group.hasFollowers() && scheduled.compareAndSet(false, true)) {
      threads.scheduleOnMain(NOTIFY_DELAY_MILLIS, this::notifyWhenIdle);
    }
  }

  private void notifyWhenIdle() {
    long remainingMillis =
        NOTIFY_DELAY_MILLIS - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - committedAt);
    if (remainingMillis > 0) {
      threads.scheduleOnMain(remainingMillis, this::notifyWhenIdle);
      return;
    }
    scheduled.set(false);
    notifyWithRetry(latestRound.incrementAndGet(), NOTIFY_DELAY_MILLIS);
  }

  /**
   * Sends the commit index, and retries with backoff until all followers have it or a newer round
   * starts. A follower that has not written the entry yet ignores the index.
   */
  private void notifyWithRetry(long round, long backoffMillis) {
    if (round == latestRound.get() && sendCommitIndex() && backoffMillis < MAX_BACKOFF_MILLIS) {
      threads.scheduleOnMain(4 * backoffMillis, () -> notifyWithRetry(round, 4 * backoffMillis));
    }
  }

  /** Sends one follower everything that is committed, without the delay. */
  void notifyNow(String follower) {
    var group = currentMember.get();
    if (group != null) {
      group.sendCommittedNow(follower);
    }
  }

  /** Sends the commit index to the followers that lack it; returns false if all have it. */
  private boolean sendCommitIndex() {
    var group = currentMember.get();
    return group != null && group.sendCommitIndex();
  }
}
