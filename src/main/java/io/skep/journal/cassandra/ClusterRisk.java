package io.skep.journal.cassandra;

/**
 * Something about a Cassandra cluster that can cost events or stop writes.
 *
 * @param words what was found, what it risks and what to do
 */
public record ClusterRisk(Kind kind, String words) {
  /** What is at stake. */
  public enum Kind {
    /** A power cut can lose acknowledged events, or it cannot be ruled out. */
    SYNC,
    /** The failure of a node or a datacenter stops writes. */
    REPLICAS,
    /** A node has failed already. */
    NODES
  }
}
