package io.skep.journal.cassandra;

/** A Cassandra setting or state that can lose events or stop writes, and a message with its fix. */
public record ClusterRisk(Kind kind, String message) {
  public enum Kind {
    /** A power cut can lose acknowledged events, or the sync mode is unknown. */
    SYNC,
    /** The failure of a node or a datacenter stops writes. */
    REPLICAS,
    /** A node is unreachable, or the configured datacenter has no nodes. */
    NODES
  }
}
