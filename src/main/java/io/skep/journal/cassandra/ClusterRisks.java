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
final class ClusterRisks {
  /** The replication key of {@code SimpleStrategy}, which ignores datacenters. */
  private static final String ANYWHERE = "replication_factor";

  private final ClusterFacts facts;
  private final SortedMap<String, Long> nodesByDatacenter;
  private final List<ClusterRisk> found = new ArrayList<>();

  private ClusterRisks(ClusterFacts facts) {
    this.facts = facts;
    this.nodesByDatacenter =
        facts.nodes().stream()
            .collect(
                Collectors.groupingBy(Member::datacenter, TreeMap::new, Collectors.counting()));
  }

  /** Returns the risks, those of losing events first, given the configured local datacenter. */
  static List<ClusterRisk> of(ClusterFacts facts, String datacenter) {
    var risks = new ClusterRisks(facts);
    risks.sync();
    facts.journal().ifPresent(risks::journal);
    facts.logins().ifPresent(risks::logins);
    risks.nodes(datacenter);
    return List.copyOf(risks.found);
  }

  private void sync() {
    var periodic = new TreeMap<String, List<String>>();
    var withheld = new ArrayList<Sync.Withheld>();
    for (var node : facts.nodes()) {
      switch (node.sync()) {
        case Sync.Periodic(var period) ->
            periodic.computeIfAbsent(period, key -> new ArrayList<>()).add(node.address());
        case Sync.Withheld refusal -> withheld.add(refusal);
        case Sync.First _, Sync.Unreachable _ -> {}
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
    if (!withheld.isEmpty()) {
      add(
          Kind.SYNC,
          String.format(
              "Cassandra does not show how it syncs its commit log (%s). By default, a power cut can"
                  + " lose acknowledged events. Run \"GRANT SELECT ON system_views.settings TO ROLE\".",
              withheld.getFirst().reason()));
    }
  }

  private void journal(Keyspace keyspace) {
    if (!keyspace.durableWrites()) {
      add(
          Kind.SYNC,
          String.format(
              "Keyspace %1$s has no commit log, so a crash of Cassandra can lose acknowledged events."
                  + " Run \"ALTER KEYSPACE %1$s WITH durable_writes = true\".",
              keyspace.name()));
    }
    var wanted = wanted(keyspace);
    long quorum = sum(wanted) / 2 + 1;
    var placed = placed(wanted);
    long all = sum(placed);
    if (all <= quorum) {
      add(
          Kind.REPLICAS,
          String.format(
              "Writes to keyspace %s need %s of its replicas, and it has %s, so no Cassandra node may"
                  + " fail. Use at least three nodes and a replication factor of 3.",
              keyspace.name(), quorum, all));
    } else if (nodesByDatacenter.size() > 1 && wanted.containsKey(ANYWHERE)) {
      add(
          Kind.REPLICAS,
          String.format(
              "Keyspace %s places its replicas without regard to datacenters, so the loss of any one"
                  + " can stop writes. Use NetworkTopologyStrategy.",
              keyspace.name()));
    } else if (placed.size() > 1) {
      var needed =
          placed.keySet().stream()
              .filter(one -> all - placed.getOrDefault(one, 0L) < quorum)
              .toList();
      if (!needed.isEmpty()) {
        add(
            Kind.REPLICAS,
            String.format(
                "Writes to keyspace %s need %s of its %s replicas over all datacenters, so they stop"
                    + " if %s is lost. To bear the loss of any datacenter, put replicas in three.",
                keyspace.name(), quorum, all, String.join(" or ", needed)));
      }
    }
  }

  /** Cassandra reads roles and permissions with a quorum, and keeps one replica by default. */
  private void logins(Keyspace keyspace) {
    long replicas = sum(placed(wanted(keyspace)));
    if (replicas < 3 && facts.nodes().size() >= 3) {
      add(
          Kind.REPLICAS,
          String.format(
              "Keyspace %s has a replication factor of %s, so the failure of one Cassandra node can"
                  + " lock the managers out. Raise it to 3 and run \"nodetool repair --full %1$s\".",
              keyspace.name(), replicas));
    }
  }

  private void nodes(String datacenter) {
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
  private static SortedMap<String, Long> wanted(Keyspace keyspace) {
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
  private SortedMap<String, Long> placed(Map<String, Long> wanted) {
    var placed = new TreeMap<String, Long>();
    wanted.forEach(
        (where, factor) -> {
          long nodes =
              where.equals(ANYWHERE)
                  ? facts.nodes().size()
                  : nodesByDatacenter.getOrDefault(where, 0L);
          placed.put(where, Math.min(factor, nodes));
        });
    return placed;
  }

  private static long sum(Map<String, Long> numbers) {
    return numbers.values().stream().mapToLong(Long::longValue).sum();
  }

  private void add(Kind kind, String words) {
    found.add(new ClusterRisk(kind, words));
  }
}
