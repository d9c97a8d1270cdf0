package io.skep.raft.ratis;

import java.util.Collection;

/**
 * How far a Raft follower has replicated the log, for ranking the followers by speed. A commit
 * needs only a majority, so only the fastest followers need an entry immediately.
 *
 * @param awaited whether a client of this follower is waiting for new entries to reach it
 * @param stored the index of the last entry that the follower has acknowledged
 * @param storedAt the time of that acknowledgement, by {@link System#nanoTime}
 */
record Standing(boolean awaited, long stored, long storedAt) {

  /**
   * Whether entries for this follower can be delayed: no client waits for them, and the leader has
   * a majority with the followers that are ahead.
   *
   * @param voters the size of the group, including the leader
   */
  boolean isSpare(Collection<Standing> followers, int voters) {
    int ahead = 0;
    for (Standing other : followers) {
      ahead += other.isAheadOf(this) ? 1 : 0;
    }
    return !awaited && ahead >= voters / 2;
  }

  private boolean isAheadOf(Standing other) {
    return stored > other.stored
        || (stored == other.stored && (awaited || storedAt - other.storedAt < 0));
  }
}
