package io.skep.journal.cassandra;

/** An election that this manager has won: the ID of its Raft group, and the Raft term. */
record Election(String group, long term) {
  static final Election NONE = new Election("", 0);

  /** Whether the other election was held later; false if it is from a different Raft group. */
  boolean isBefore(Election other) {
    return group.equals(other.group) && term < other.term;
  }
}
