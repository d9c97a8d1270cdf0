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
  private static final long PATIENCE_MILLIS = 20;

  private static final long LONGEST_MILLIS = 5_000;

  private final JournalThreads threads;

  /** Returns the local Raft member, or null while it is stopped. */
  private final Supplier<@Nullable ManagerGroup> running;

  private final AtomicBoolean planned = new AtomicBoolean();
  private final AtomicLong rounds = new AtomicLong();
  private volatile long committedAt;

  CommitNotifier(JournalThreads threads, Supplier<@Nullable ManagerGroup> running) {
    this.threads = threads;
    this.running = running;
  }

  /** Called after each commit. */
  void committed() {
    committedAt = System.nanoTime();
    var group = running.get();
    if (group != null && group.hasListeners() && planned.compareAndSet(false, true)) {
      threads.afterMillis(PATIENCE_MILLIS, this::told);
    }
  }

  private void told() {
    long left = PATIENCE_MILLIS - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - committedAt);
    if (left > 0) {
      threads.afterMillis(left, this::told);
      return;
    }
    planned.set(false);
    repeat(rounds.incrementAndGet(), PATIENCE_MILLIS);
  }

  /**
   * Sends the commit index, and retries with backoff until all followers have it or a newer round
   * starts. A follower that has not written the entry yet ignores the index.
   */
  private void repeat(long round, long pause) {
    if (round == rounds.get() && tell() && pause < LONGEST_MILLIS) {
      threads.afterMillis(4 * pause, () -> repeat(round, 4 * pause));
    }
  }

  /** Sends one follower everything that is committed, without the delay. */
  void hurry(String follower) {
    var group = running.get();
    if (group != null) {
      group.hurry(follower);
    }
  }

  /** Sends the commit index to the followers that lack it; returns false if none does. */
  private boolean tell() {
    var group = running.get();
    return group != null && group.tellCommitted();
  }
}
