package io.skep.node;

/** Where the swarm's events are stored. */
public enum JournalKind {
  /** On the disks of all managers, replicated with Raft. */
  RAFT,
  /** In a Cassandra cluster that the operator runs; Raft is only used for leader elections. */
  CASSANDRA
}
