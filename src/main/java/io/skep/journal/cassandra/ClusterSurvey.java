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
record ClusterSurvey(CqlSession session, CassandraConfig config, NodeOutages outages) {
  private static final int AT_ONCE = 32;
  private static final String SETTINGS =
      "SELECT name, value FROM system_views.settings"
          + " WHERE name IN ('commitlog_sync', 'commitlog_sync_period')";
  private static final String KEYSPACE =
      "SELECT durable_writes, replication FROM system_schema.keyspaces WHERE keyspace_name = ?";

  List<ClusterRisk> risks() {
    return ClusterRisks.of(facts(), config.datacenter());
  }

  /** Why {@code require-sync} rejects this cluster, if it does. Some nodes may be down. */
  Optional<String> refusal() {
    var facts = facts();
    if (facts.nodes().stream().allMatch(node -> node.sync() instanceof Sync.Unreachable)) {
      return Optional.of("No node has said how it syncs its commit log.");
    }
    return ClusterRisks.of(facts, config.datacenter()).stream()
        .filter(risk -> risk.kind() == ClusterRisk.Kind.SYNC)
        .map(ClusterRisk::words)
        .findFirst();
  }

  private ClusterFacts facts() {
    var journal = keyspace(config.keyspace());
    var logins =
        CassandraCredentials.isGiven(config.credentialsFile(), System.getenv())
            ? keyspace("system_auth")
            : Optional.<Keyspace>empty();
    var nodes =
        session.getMetadata().getNodes().values().stream()
            .gather(Gatherers.mapConcurrent(AT_ONCE, this::member))
            .sorted(Comparator.comparing(Member::address))
            .toList();
    return new ClusterFacts(nodes, journal, logins);
  }

  private Member member(Node node) {
    var datacenter = Objects.requireNonNullElse(node.getDatacenter(), "");
    return new Member(NodeOutages.address(node), datacenter, sync(node));
  }

  /** Queries the node itself, because each node has its own settings and shows only those. */
  private Sync sync(Node node) {
    if (node.getOpenConnections() == 0) {
      return new Sync.Unreachable(outages.reason(node));
    }
    Map<String, String> settings = new HashMap<>();
    try {
      for (Row row : session.execute(local(SETTINGS).setNode(node))) {
        settings.put(text(row, "name"), text(row, "value"));
      }
    } catch (QueryValidationException e) {
      return new Sync.Withheld(CassandraSessions.reason(e));
    } catch (DriverException e) {
      return new Sync.Unreachable(CassandraSessions.reason(e));
    }
    var mode = settings.getOrDefault("commitlog_sync", "");
    return switch (mode) {
      case "batch", "group" -> new Sync.First();
      case "periodic" -> new Sync.Periodic(settings.getOrDefault("commitlog_sync_period", "10s"));
      default -> new Sync.Withheld("commitlog_sync is \"" + mode + "\"");
    };
  }

  private Optional<Keyspace> keyspace(String name) {
    return Optional.ofNullable(session.execute(local(KEYSPACE, name)).one())
        .map(
            row ->
                new Keyspace(
                    name,
                    row.getBoolean("durable_writes"),
                    Objects.requireNonNull(row.getMap("replication", String.class, String.class))));
  }

  private static SimpleStatement local(String query, Object... values) {
    return SimpleStatement.newInstance(query, values)
        .setConsistencyLevel(DefaultConsistencyLevel.ONE);
  }

  private static String text(Row row, String column) {
    return Objects.requireNonNullElse(row.getString(column), "");
  }
}
