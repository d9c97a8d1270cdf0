package io.skep.journal.cassandra;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.journal.cassandra.ClusterFacts.Keyspace;
import io.skep.journal.cassandra.ClusterFacts.Member;
import io.skep.journal.cassandra.ClusterFacts.Sync;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What operators are told about their cluster. */
final class ClusterRiskRulesTest {
  private static final Sync FIRST = new Sync.BeforeAck();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          aaa       | a=3                  |
          aaaaa     | replication_factor=3 |
          aaabbb    | a=3 b=0              |
          aaabbbccc | a=3 b=3 c=3          |
          aabbc     | a=2 b=2 c=1          |
          a         | a=1                  | need 1 of its replicas, and it has 1, so no Cassandra
          aaa       | a=2                  | need 2 of its replicas, and it has 2
          aa        | a=3                  | need 2 of its replicas, and it has 2
          aaabbb    | a=3 b=3              | need 4 of its 6 replicas over all datacenters, so they stop if a or b is lost
          aaabb     | a=3 b=2              | they stop if a is lost
          aaabc     | a=3 b=1 c=1          | they stop if a is lost
          aaabbb    | replication_factor=3 | without regard to datacenters
          bbb       | b=3                  | skep.cassandra.datacenter: a (expected: b)
          """)
  void replicasAreCountedOverAllDatacenters(String nodes, String factors, String expected) {
    var facts = new ClusterFacts(nodes(nodes), keyspace("skep", factors), Optional.empty());
    if (expected == null) {
      assertThat(words(facts)).isEmpty();
    } else {
      assertThat(words(facts)).singleElement().asString().contains(expected);
    }
  }

  @Test
  void eachNodeThatSyncsLateOrIsSilentIsNamed() {
    var nodes =
        List.of(
            new Member("n1", "a", new Sync.Periodic("10000ms")),
            new Member("n2", "a", FIRST),
            new Member("n3", "a", new Sync.Periodic("10000ms")),
            new Member("n4", "a", new Sync.Unreachable("Connection refused")));
    assertThat(words(new ClusterFacts(nodes, Optional.empty(), Optional.empty())))
        .satisfiesExactly(
            words -> assertThat(words).contains("at n1, n3 acknowledges writes up to 10000ms"),
            words -> assertThat(words).contains("n4 does not answer: Connection refused"));
  }

  @Test
  void aHiddenSettingAndAKeyspaceWithoutCommitLogCountAsUnsynced() {
    var nodes = nodes("aa");
    nodes.add(new Member("n", "a", new Sync.Unknown("no SELECT permission")));
    var fast = Optional.of(new Keyspace("skep", false, Map.of("a", "3")));
    var risks = ClusterRiskRules.of(new ClusterFacts(nodes, fast, Optional.empty()), "a");
    assertThat(risks).hasSize(2).allMatch(risk -> risk.kind() == ClusterRisk.Kind.SYNC);
    assertThat(risks.getFirst().message()).contains("no SELECT permission", "GRANT SELECT");
    assertThat(risks.getLast().message()).contains("durable_writes = true");
  }

  @Test
  void passwordsOnASingleReplicaAreARisk() {
    var logins = keyspace("system_auth", "replication_factor=1");
    assertThat(words(new ClusterFacts(nodes("aaa"), keyspace("skep", "a=3"), logins)))
        .singleElement()
        .asString()
        .contains("system_auth has a replication factor of 1", "repair --full system_auth");
  }

  private static List<String> words(ClusterFacts facts) {
    return ClusterRiskRules.of(facts, "a").stream().map(ClusterRisk::message).toList();
  }

  /** One node for each letter, in the datacenter of that name. */
  private static List<Member> nodes(String letters) {
    var nodes = new ArrayList<Member>();
    for (var datacenter : letters.split("")) {
      nodes.add(new Member("n" + nodes.size(), datacenter, FIRST));
    }
    return nodes;
  }

  private static Optional<Keyspace> keyspace(String name, String factors) {
    var replication = new HashMap<>(Map.of("class", "org.apache.cassandra.locator.Strategy"));
    for (var factor : factors.split(" ")) {
      replication.put(factor.split("=")[0], factor.split("=")[1]);
    }
    return Optional.of(new Keyspace(name, true, replication));
  }
}
