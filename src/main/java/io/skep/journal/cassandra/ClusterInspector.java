package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DefaultConsistencyLevel;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.servererrors.QueryValidationException;
import io.skep.journal.cassandra.ClusterFacts.Keyspace;
import io.skep.journal.cassandra.ClusterFacts.Member;
import io.skep.journal.cassandra.ClusterFacts.Sync;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Gatherers;

/** Queries a Cassandra cluster's settings. Calls block and throw the driver's exceptions. */
record ClusterInspector(CqlSession session, CassandraConfig config, NodeOutages outages) {
  private static final int MAX_CONCURRENT_QUERIES = 32;
  private static final String SETTINGS_QUERY =
      "SELECT name, value FROM system_views.settings"
          + " WHERE name IN ('commitlog_sync', 'commitlog_sync_period')";
  private static final String KEYSPACE_QUERY =
      "SELECT durable_writes, replication FROM system_schema.keyspaces WHERE keyspace_name = ?";

  List<ClusterRisk> risks() {
    return ClusterRiskRules.of(facts(), config.datacenter());
  }

  /** Why the cluster may acknowledge before syncing, which {@code require-sync} forbids. */
  Optional<String> commitLogSyncProblem() {
    var facts = facts();
    if (facts.nodes().stream().allMatch(node -> node.sync() instanceof Sync.Unreachable)) {
      return Optional.of("No node has said how it syncs its commit log.");
    }
    return ClusterRiskRules.of(facts, config.datacenter()).stream()
        .filter(risk -> risk.kind() == ClusterRisk.Kind.SYNC)
        .map(ClusterRisk::message)
        .findFirst();
  }

  private ClusterFacts facts() {
    var journal = keyspace(config.keyspace());
    var auth =
        CassandraCredentials.isConfigured(config.credentialsFile(), System.getenv())
            ? keyspace("system_auth")
            : Optional.<Keyspace>empty();
    var nodes =
        session.getMetadata().getNodes().values().stream()
            .gather(Gatherers.mapConcurrent(MAX_CONCURRENT_QUERIES, this::member))
            .sorted(Comparator.comparing(Member::address))
            .toList();
    return new ClusterFacts(nodes, journal, auth);
  }

  private Member member(Node node) {
    var datacenter = Objects.requireNonNullElse(node.getDatacenter(), "");
    return new Member(NodeOutages.address(node), datacenter, querySyncMode(node));
  }

  /** Queries the node itself, because each node has its own settings and shows only those. */
  private Sync querySyncMode(Node node) {
    if (node.getOpenConnections() == 0) {
      return new Sync.Unreachable(outages.reason(node));
    }
    Map<String, String> settings = new HashMap<>();
    try {
      for (Row row : session.execute(withConsistencyOne(SETTINGS_QUERY).setNode(node))) {
        settings.put(text(row, "name"), text(row, "value"));
      }
    } catch (QueryValidationException e) {
      return new Sync.Unknown(CassandraSessions.rootMessage(e));
    } catch (DriverException e) {
      return new Sync.Unreachable(CassandraSessions.rootMessage(e));
    }
    var mode = settings.getOrDefault("commitlog_sync", "");
    return switch (mode) {
      case "batch", "group" -> new Sync.BeforeAck();
      case "periodic" -> new Sync.Periodic(settings.getOrDefault("commitlog_sync_period", "10s"));
      default -> new Sync.Unknown("commitlog_sync is \"" + mode + "\"");
    };
  }

  private Optional<Keyspace> keyspace(String name) {
    return Optional.ofNullable(session.execute(withConsistencyOne(KEYSPACE_QUERY, name)).one())
        .map(
            row ->
                new Keyspace(
                    name,
                    row.getBoolean("durable_writes"),
                    Objects.requireNonNull(row.getMap("replication", String.class, String.class))));
  }

  private static SimpleStatement withConsistencyOne(String query, Object... values) {
    return SimpleStatement.newInstance(query, values)
        .setConsistencyLevel(DefaultConsistencyLevel.ONE);
  }

  private static String text(Row row, String column) {
    return Objects.requireNonNullElse(row.getString(column), "");
  }
}
