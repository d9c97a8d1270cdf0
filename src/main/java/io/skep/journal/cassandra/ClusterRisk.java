package io.skep.journal.cassandra;

/**
 * A setting or state of a Cassandra cluster that can lose events or stop writes.
 *
 * @param message what was found, what it risks and how to fix it
 */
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
