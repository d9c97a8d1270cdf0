package io.skep.journal.cassandra;

import io.skep.journal.cassandra.ClusterFacts.Keyspace;
import io.skep.journal.cassandra.ClusterFacts.Member;
import io.skep.journal.cassandra.ClusterFacts.Sync;
import io.skep.journal.cassandra.ClusterRisk.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Derives the risks of a Cassandra cluster (lost events, stopped writes) from its settings. */
final class ClusterRiskRules {
  /** The replication key of {@code SimpleStrategy}, which ignores datacenters. */
  private static final String SIMPLE_STRATEGY_KEY = "replication_factor";

  private final ClusterFacts facts;
  private final SortedMap<String, Long> nodesByDatacenter;
  private final List<ClusterRisk> found = new ArrayList<>();

  private ClusterRiskRules(ClusterFacts facts) {
    this.facts = facts;
    this.nodesByDatacenter =
        facts.nodes().stream()
            .collect(
                Collectors.groupingBy(Member::datacenter, TreeMap::new, Collectors.counting()));
  }

  /** Returns the risks, those of losing events first. {@code datacenter} is the configured one. */
  static List<ClusterRisk> of(ClusterFacts facts, String datacenter) {
    var risks = new ClusterRiskRules(facts);
    risks.checkSync();
    facts.journalKeyspace().ifPresent(risks::checkJournalKeyspace);
    facts.authKeyspace().ifPresent(risks::checkAuthKeyspace);
    risks.checkNodes(datacenter);
    return List.copyOf(risks.found);
  }

  private void checkSync() {
    var periodic = new TreeMap<String, List<String>>();
    var unknown = new ArrayList<Sync.Unknown>();
    for (var node : facts.nodes()) {
      switch (node.sync()) {
        case Sync.Periodic(var period) ->
            periodic.computeIfAbsent(period, key -> new ArrayList<>()).add(node.address());
        case Sync.Unknown sync -> unknown.add(sync);
        case Sync.BeforeAck _, Sync.Unreachable _ -> {}
      }
    }
    periodic.forEach(
        (period, nodes) ->
            add(
                Kind.SYNC,
                String.format(
                    "Cassandra at %s acknowledges writes up to %s before they are on disk"
                        + " (commitlog_sync: periodic), so a power cut can lose acknowledged events."
                        + " Set \"commitlog_sync: batch\" in cassandra.yaml and remove"
                        + " commitlog_sync_period.",
                    String.join(", ", nodes), period)));
    if (!unknown.isEmpty()) {
      add(
          Kind.SYNC,
          String.format(
              "Cassandra does not show how it syncs its commit log (%s). By default, a power cut can"
                  + " lose acknowledged events. Run \"GRANT SELECT ON system_views.settings TO ROLE\".",
              unknown.getFirst().reason()));
    }
  }

  private void checkJournalKeyspace(Keyspace keyspace) {
    if (!keyspace.durableWrites()) {
      add(
          Kind.SYNC,
          String.format(
              "Keyspace %1$s has no commit log, so a crash of Cassandra can lose acknowledged events."
                  + " Run \"ALTER KEYSPACE %1$s WITH durable_writes = true\".",
              keyspace.name()));
    }
    var configured = replicationFactors(keyspace);
    long quorum = sum(configured) / 2 + 1;
    var actual = actualReplicas(configured);
    long total = sum(actual);
    if (total <= quorum) {
      add(
          Kind.REPLICAS,
          String.format(
              "Writes to keyspace %s need %s of its replicas, and it has %s, so no Cassandra node may"
                  + " fail. Use at least three nodes and a replication factor of 3.",
              keyspace.name(), quorum, total));
    } else if (nodesByDatacenter.size() > 1 && configured.containsKey(SIMPLE_STRATEGY_KEY)) {
      add(
          Kind.REPLICAS,
          String.format(
              "Keyspace %s places its replicas without regard to datacenters, so the loss of any one"
                  + " can stop writes. Use NetworkTopologyStrategy.",
              keyspace.name()));
    } else if (actual.size() > 1) {
      var critical =
          actual.keySet().stream()
              .filter(datacenter -> total - actual.getOrDefault(datacenter, 0L) < quorum)
              .toList();
      if (!critical.isEmpty()) {
        add(
            Kind.REPLICAS,
            String.format(
                "Writes to keyspace %s need %s of its %s replicas over all datacenters, so they stop"
                    + " if %s is lost. To bear the loss of any datacenter, put replicas in three.",
                keyspace.name(), quorum, total, String.join(" or ", critical)));
      }
    }
  }

  /** Cassandra reads roles and permissions with a quorum, and keeps one replica by default. */
  private void checkAuthKeyspace(Keyspace keyspace) {
    long replicas = sum(actualReplicas(replicationFactors(keyspace)));
    if (replicas < 3 && facts.nodes().size() >= 3) {
      add(
          Kind.REPLICAS,
          String.format(
              "Keyspace %s has a replication factor of %s, so the failure of one Cassandra node can"
                  + " lock the managers out. Raise it to 3 and run \"nodetool repair --full %1$s\".",
              keyspace.name(), replicas));
    }
  }

  private void checkNodes(String datacenter) {
    if (!nodesByDatacenter.containsKey(datacenter)) {
      add(
          Kind.NODES,
          String.format(
              "skep.cassandra.datacenter: %s (expected: %s). Requests may go to distant nodes.",
              datacenter, String.join(" or ", nodesByDatacenter.keySet())));
    }
    for (var node : facts.nodes()) {
      if (node.sync() instanceof Sync.Unreachable(var reason)) {
        add(
            Kind.NODES,
            String.format("Cassandra node %s does not answer: %s", node.address(), reason));
      }
    }
  }

  /** The replication factors by datacenter. In a transient factor such as 3/1, all 3 count. */
  private static SortedMap<String, Long> replicationFactors(Keyspace keyspace) {
    var factors = new TreeMap<String, Long>();
    keyspace
        .replication()
        .forEach(
            (key, value) -> {
              if (value.matches("[1-9]\\d{0,8}(/\\d+)?")) {
                factors.put(key, Long.parseLong(value.split("/")[0]));
              }
            });
    return factors;
  }

  /** The actual replicas by datacenter: the factor, capped at the number of nodes. */
  private SortedMap<String, Long> actualReplicas(Map<String, Long> configured) {
    var actual = new TreeMap<String, Long>();
    configured.forEach(
        (datacenter, factor) -> {
          long nodes =
              datacenter.equals(SIMPLE_STRATEGY_KEY)
                  ? facts.nodes().size()
                  : nodesByDatacenter.getOrDefault(datacenter, 0L);
          actual.put(datacenter, Math.min(factor, nodes));
        });
    return actual;
  }

  private static long sum(Map<String, Long> numbers) {
    return numbers.values().stream().mapToLong(Long::longValue).sum();
  }

  private void add(Kind kind, String message) {
    found.add(new ClusterRisk(kind, message));
  }
}
