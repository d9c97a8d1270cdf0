package io.skep.raft.ratis;

import java.util.Collection;

/**
 * How quickly a follower has answered. A commit needs only a majority, so only the quickest
 * followers need an entry at once.
 *
 * @param awaited whether a client of this follower waits for what it stores
 * @param stored the index of the last entry that it has confirmed
 * @param storedAt when it did so, as {@link System#nanoTime}
 */
record Standing(boolean awaited, long stored, long storedAt) {

  /**
   * Whether the leader has a majority with followers that are ahead of this one.
   *
   * @param voters the size of the group, with the leader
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
