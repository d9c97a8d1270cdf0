package io.skep.journal.cassandra;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.cassandra.CassandraCluster.Access;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A write needs a majority of the replicas of both datacenters together, and of no certain one. */
@Tag("cassandra")
@Tag("exhaustive")
final class TwoDatacentersTest {
  private static CassandraCluster cluster;
  private static CassandraServer west;

  private final String keyspace = CassandraSettings.keyspace();

  @BeforeAll
  static void start() {
    cluster = CassandraCluster.onLoopback(List.of("east", "east", "west"), Access.OPEN);
    west = cluster.nodes().getLast();
  }

  @AfterEach
  void heal() {
    cluster.heal();
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void withoutTheSmallerOneItsManagersGoOnAndWithoutTheLargerOneNobodyDoes() {
    create("'east': 2, 'west': 1");
    try (var manager = manager(west, "west").elected(1)) {
      assertThat(risks(manager)).contains("need 2 of its 3 replicas", "stop if east is lost");
      manager.write("a", 1, "with both");
      west.pause();
      manager.write("a", 2, "without west");
      cluster.heal();

      cluster.nodes().subList(0, 2).forEach(CassandraServer::pause);
      assertRefusedUntilHealed(manager);
      assertThat(manager.payloadsOf("a")).containsExactly("with both", "without west");
    }
  }

  @Test
  void withEqualHalvesTheLossOfOneStopsWritesAndLosesNothing() {
    create("'east': 1, 'west': 1");
    try (var manager = manager(cluster.nodes().getFirst(), "east").elected(1)) {
      assertThat(risks(manager)).contains("need 2 of its replicas, and it has 2");
      manager.write("a", 1, "with both");
      west.pause();
      assertRefusedUntilHealed(manager);
    }
    try (var next = manager(west, "west").elected(2)) {
      assertThat(next.payloadsOf("a")).containsExactly("with both");
      assertThat(next.payloadsOf("after")).containsExactly("with both again");
    }
  }

  /** Shows what the testbed's power cut does, with a manager that knows nothing of it. */
  @Test
  void aPowerCutOfBothTakesBackWhatWasNotSynced() {
    create("'east': 2, 'west': 1");
    try (var manager = manager(west, "west").elected(1)) {
      manager.write("a", 1, "synced");
      cluster.markSynced();
      manager.write("a", 2, "not synced");
    }
    cluster.loseUnsyncedTail();
    try (var fresh = manager(west, "west").elected(2)) {
      assertThat(fresh.payloadsOf("a")).containsExactly("synced");
    }
  }

  private static void assertRefusedUntilHealed(TestManager manager) {
    assertThatThrownBy(() -> manager.write("in-doubt", 1, "without a majority"))
        .hasCauseInstanceOf(JournalUnavailableException.class);
    cluster.heal();
    await().until(() -> manager.journal().whyUnavailable().isEmpty());
    manager.write("after", 1, "with both again");
  }

  private static String risks(TestManager manager) {
    return await()
        .until(() -> manager.journal().riskMonitor().check(), risks -> risks.isPresent())
        .toString();
  }

  private void create(String replicas) {
    var config =
        CassandraConfig.of(
            CassandraSettings.own(west, keyspace).withFallback(ConfigFactory.load()));
    cluster.administer(
        Schema.statements(config, Schema.JOURNAL_SCRIPT).stream()
            .map(statement -> statement.replace("'datacenter1': 1", replicas))
            .toArray(String[]::new));
  }

  private TestManager manager(CassandraServer contact, String datacenter) {
    var own = "skep.cassandra { create-schema = off, datacenter = " + datacenter + " }";
    return new TestManager(contact, keyspace, datacenter, ConfigFactory.parseString(own));
  }
}
