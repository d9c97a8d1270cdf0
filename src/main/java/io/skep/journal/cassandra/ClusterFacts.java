package io.skep.journal.cassandra;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a Cassandra cluster says about itself.
 *
 * @param journal the keyspace of the journal; empty if it does not exist yet
 * @param logins the keyspace {@code system_auth}; empty if this manager uses no password
 */
record ClusterFacts(List<Member> nodes, Optional<Keyspace> journal, Optional<Keyspace> logins) {
  /** A node of the cluster. */
  record Member(String address, String datacenter, Sync sync) {}

  /** How a node syncs its commit log. */
  sealed interface Sync {
    /** Before it acknowledges a write: the modes batch and group. */
    record First() implements Sync {}

    /** After it has acknowledged a write, at this period. */
    record Periodic(String period) implements Sync {}

    /** The node has refused to say it. */
    record Withheld(String reason) implements Sync {}

    /** The node has not answered. */
    record Unreachable(String reason) implements Sync {}
  }

  /**
   * A row of {@code system_schema.keyspaces}.
   *
   * @param replication the class of the strategy, and its numbers of replicas
   */
  record Keyspace(String name, boolean durableWrites, Map<String, String> replication) {}
}
