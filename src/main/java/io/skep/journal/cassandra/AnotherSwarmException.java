package io.skep.journal.cassandra;

/** Thrown when the keyspace does not belong to this manager's swarm. Nothing is written to it. */
public final class AnotherSwarmException extends RuntimeException {
  private AnotherSwarmException(String message) {
    super(message);
  }

  /** The keyspace was written with another key. */
  static AnotherSwarmException wrongKey(String keyspace) {
    return new AnotherSwarmException(
        "keyspace "
            + keyspace
            + " holds the events of another swarm (expected: one of its own: another name in"
            + " skep.cassandra.keyspace, or the old keyspace dropped)");
  }

  /** The keyspace is empty, although this manager's swarm already has events. */
  static AnotherSwarmException emptyKeyspace(String keyspace) {
    return new AnotherSwarmException(
        "keyspace " + keyspace + " is empty (expected: the events of the swarm of this manager)");
  }
}
