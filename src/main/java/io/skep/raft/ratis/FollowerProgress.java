package io.skep.raft.ratis;

import java.util.Collection;

/**
 * How far a Raft follower has replicated the log, for ranking the followers by speed. A commit
 * needs only a majority, so only the fastest followers need an entry immediately.
 *
 * @param hasWaitingClient whether a client of this follower is waiting for new entries to reach it
 * @param matchIndex the index of the last entry that the follower has acknowledged
 * @param matchedAtNanos the time of that acknowledgement, by {@link System#nanoTime}
 */
record FollowerProgress(boolean hasWaitingClient, long matchIndex, long matchedAtNanos) {

  /**
   * Whether entries for this follower can be delayed: no client waits for them, and the leader has
   * a majority of the {@code voters}, which include itself, with the followers that are ahead.
   */
  boolean canBeDelayed(Collection<FollowerProgress> followers, int voters) {
    int ahead = 0;
    for (FollowerProgress other : followers) {
      ahead += other.isAheadOf(this) ? 1 : 0;
    }
    return !hasWaitingClient && ahead >= voters / 2;
  }

  private boolean isAheadOf(FollowerProgress other) {
    return matchIndex > other.matchIndex
        || (matchIndex == other.matchIndex
            && (hasWaitingClient || matchedAtNanos - other.matchedAtNanos < 0));
  }
}
