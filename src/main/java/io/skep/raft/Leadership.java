package io.skep.raft;

/**
 * Whether this node is the leader of the swarm, and in which term.
 *
 * <p>A node may act as the leader only while {@link #isReady} is true. Raft may elect a leader
 * before it has committed all entries of its predecessors.
 */
public interface Leadership {

  /** The latest Raft term that this node has seen; 0 before the first election. */
  long term();

  /** Whether this node leads in {@link #term} and has applied all entries of earlier terms. */
  boolean isReady();

  /**
   * Adds a listener for all later changes. If this node is already the leader, {@link
   * LeadershipListener#ready} is called immediately. The calls are made in order on a single
   * thread, which must not be blocked.
   */
  Subscription subscribe(LeadershipListener listener);

  /** Removes the listener when closed. */
  interface Subscription extends AutoCloseable {
    @Override
    void close();
  }
}
