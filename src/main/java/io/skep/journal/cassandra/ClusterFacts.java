package io.skep.journal.cassandra;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The nodes and keyspace settings that a Cassandra cluster reports. The journal's keyspace is empty
 * if it does not exist yet, and {@code system_auth} if this manager uses no password.
 */
record ClusterFacts(
    List<Member> nodes, Optional<Keyspace> journalKeyspace, Optional<Keyspace> authKeyspace) {
  record Member(String address, String datacenter, Sync sync) {}

  /** When a node syncs its commit log to disk. */
  sealed interface Sync {
    /** Before it acknowledges a write: the modes batch and group. */
    record BeforeAck() implements Sync {}

    /** After it has acknowledged a write, at this period. */
    record Periodic(String period) implements Sync {}

    /** The node denied access to the setting, or reported an unknown mode. */
    record Unknown(String reason) implements Sync {}

    /** The node did not respond. */
    record Unreachable(String reason) implements Sync {}
  }

  /** A row of {@code system_schema.keyspaces}; the map has the strategy and replication factors. */
  record Keyspace(String name, boolean durableWrites, Map<String, String> replication) {}
}
