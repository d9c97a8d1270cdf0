package io.skep.journal.cassandra;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.skep.journal.cassandra.CassandraCluster.Access;
import io.skep.testbed.RealTimeouts;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The journal on three nodes with passwords, and with certificates that hold only addresses. */
@Tag("cassandra")
@Tag("exhaustive")
@RealTimeouts
@Tag("alone")
final class ThreeNodesTest {
  private static final int WRITES = 100;
  private static final String KEYSPACE = CassandraSettings.keyspace();
  private static CassandraCluster cluster;
  private static long term;

  @BeforeAll
  static void start() {
    cluster = CassandraCluster.onLoopback(3, Access.TLS_AND_PASSWORD);
    var config =
        CassandraConfig.of(
            ConfigFactory.parseString(String.join("\n", cluster.settings(KEYSPACE)))
                .withFallback(ConfigFactory.load()));
    cluster.administer(Schema.statements(config, Schema.JOURNAL_SCRIPT).toArray(String[]::new));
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

  /** The first node is found through the second, and its address has the name localhost. */
  @Test
  void aDiscoveredNodeIsCheckedByItsAddress() {
    var second = cluster.nodes().get(1).contactPoint();
    try (var manager = manager("contact-points = [\"" + second + "\"]").elected(++term)) {
      awaitRisks(manager, risks -> assertThat(risks).isEmpty());
    }
  }

  @Test
  void aFrozenNodeFailsNoWriteAndNoRead() {
    writeBeside("frozen", cluster.nodes().getFirst()::pause);
  }

  @Test
  void aNodeThatSyncsLateIsNamedAndMayBeRefused() {
    var last = cluster.nodes().getLast();
    restart(last, () -> last.syncCommitLog("periodic"));
    try (var lenient = manager("");
        var strict = manager("require-sync = on")) {
      var words = last.contactPoint() + " acknowledges writes up to 10000ms before";
      awaitRisks(lenient, risks -> assertThat(risks).singleElement().asString().contains(words));
      await()
          .untilAsserted(() -> assertThat(strict.notConnected()).contains("require-sync", words));
      last.syncCommitLog("batch");
      writeBeside("dead", last::kill);
      strict.elected(++term).write("strict", 1, "a node that is down is no reason to refuse");
    } finally {
      last.syncCommitLog("batch");
    }
  }

  @Test
  void aRoleThatMayNotReadTheSettingsIsToldWhatToGrant() {
    cluster.administer("REVOKE SELECT ON system_views.settings FROM skep");
    try (var manager = manager("").elected(++term)) {
      manager.write("limited", 1, "written all the same");
      var grant = "GRANT SELECT ON system_views.settings TO ";
      awaitRisks(manager, risks -> assertThat(risks).singleElement().asString().contains(grant));
      cluster.administer(grant + "skep");
      awaitRisks(manager, risks -> assertThat(risks).isEmpty());
    }
  }

  @Test
  void aNodeWithTheCertificateOfAnotherIsNamedWithTheReason() {
    var last = cluster.nodes().getLast();
    restart(last, () -> cluster.certifyAs(2, "127.0.0.9"));
    try (var manager = manager("")) {
      awaitRisks(
          manager,
          risks ->
              assertThat(risks)
                  .singleElement()
                  .asString()
                  .contains(last.contactPoint(), "No subject alternative names matching"));
    } finally {
      restart(last, () -> cluster.certifyAs(2, "127.0.0.3"));
    }
  }

  /** Writes and reads before and after a node has failed, and prints the longest times. */
  private static void writeBeside(String entity, Runnable failure) {
    try (var manager = manager("").elected(++term)) {
      long before = longestMillis(manager, entity, 1);
      failure.run();
      long after = longestMillis(manager, entity, 1 + WRITES);
      System.out.printf(
          "longest write: %d ms, and %d ms beside a %s node%n", before, after, entity);
      assertThat(manager.payloadsOf(entity)).hasSize(2 * WRITES);
    }
  }

  private static long longestMillis(TestManager manager, String entity, int from) {
    long longest = 0;
    for (int number = from; number < from + WRITES; number++) {
      long begun = System.nanoTime();
      manager.write(entity, number, "text");
      longest = Math.max(longest, System.nanoTime() - begun);
    }
    return TimeUnit.NANOSECONDS.toMillis(longest);
  }

  private static void restart(CassandraServer node, Runnable meanwhile) {
    node.kill();
    meanwhile.run();
    cluster.heal();
  }

  private static void awaitRisks(TestManager manager, Consumer<List<String>> check) {
    await()
        .untilAsserted(
            () ->
                assertThat(manager.journal().riskMonitor().check())
                    .hasValueSatisfying(
                        risks -> check.accept(risks.stream().map(ClusterRisk::message).toList())));
  }

  private static TestManager manager(String line) {
    var settings =
        String.join("\n", cluster.settings(KEYSPACE))
            + "\nskep.cassandra { create-schema = off }\nskep.cassandra { "
            + line
            + " }";
    return new TestManager(
        cluster.nodes().getFirst(), KEYSPACE, "m1", ConfigFactory.parseString(settings));
  }
}
