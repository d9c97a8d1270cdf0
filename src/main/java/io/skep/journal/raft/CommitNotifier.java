package io.skep.journal.raft;

import io.skep.raft.group.ManagerGroup;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes sure that the followers soon learn what was committed.
 *
 * <p>Usually the next log entry tells them. If none follows within a short time, the leader sends
 * an extra message. The delay saves most of these messages.
 */
final class CommitNotifier {
  /**
   * A longer delay saves more messages if writes are infrequent; a shorter one makes writes visible
   * earlier on followers.
   */
  private static final long PATIENCE_MILLIS = 20;

  private static final long LONGEST_MILLIS = 5_000;

  private final JournalThreads threads;
  private final Supplier<@Nullable ManagerGroup> running;
  private final AtomicBoolean planned = new AtomicBoolean();
  private final AtomicLong rounds = new AtomicLong();
  private volatile long committedAt;

  /**
   * Creates a notifier.
   *
   * @param running returns the current Raft member, or null
   */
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

  /** A follower that has not written the entry yet ignores the message, so it is sent again. */
  private void repeat(long round, long pause) {
    if (round == rounds.get() && tell() && pause < LONGEST_MILLIS) {
      threads.afterMillis(4 * pause, () -> repeat(round, 4 * pause));
    }
  }

  /** Informs one follower at once. */
  void hurry(String follower) {
    var group = running.get();
    if (group != null) {
      group.hurry(follower);
    }
  }

  /** Informs the followers that do not have the latest commit index yet; false if all have. */
  private boolean tell() {
    var group = running.get();
    return group != null && group.tellCommitted();
  }
}
