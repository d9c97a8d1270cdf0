package io.skep.journal.cassandra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.journal.JournalUnavailableException;
import io.skep.journal.PayloadCipher;
import io.skep.journal.copy.CopiedEvent;
import io.skep.journal.copy.CopyFailedException;
import io.skep.journal.copy.EventSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Cassandra may lose rows that it has acknowledged: by a power cut before it has synced them, or by
 * a restore. The log is then never continued, and a repair lets it go on whole.
 */
@Tag("cassandra")
final class LostRowsTest {
  private static final PayloadCipher CIPHER = new PlainCipher(1);
  private static final JournalRepair.LossNotice NO_NOTICE = (log, lost, shared) -> List.of();

  private final TestKeyspace keyspace = new TestKeyspace();

  @TempDir Path folder;

  @AfterEach
  void close() {
    keyspace.close();
  }

  @Test
  void aLeaderStopsWhenItsLastEventIsGoneAndGoesOnAfterTheRepair() throws IOException {
    try (var leader = manager("m1").elected(1)) {
      leader.write("a", 1, "one", "two");
      keyspace.loseLog(2, 3);
      keyspace.loseOfEntity("a", 1);
      assertThatThrownBy(() -> leader.write("b", 1, "held"))
          .hasCauseInstanceOf(JournalUnavailableException.class)
          .hasMessageContaining("has lost events 2 to 3 of the log");
      assertThat(keyspace.tables().log().highestIndex(1)).isEqualTo(1);
      try (var repair = repair("m1")) {
        assertThat(repair.check().missing()).containsExactly("events 2 to 3 of the log");
        assertThat(repair.refill(null)).isEqualTo(2);
        assertThat(repair.check().missing()).isEmpty();
      }
      leader.awaitWell();
      leader.write("a", 3, "three");
      assertThat(leader.payloadsOf("a")).isEqualTo(List.of("one", "two", "three"));
    }
  }

  @Test
  void aRepairDoesNotBringBackWhatTheRetentionHasRemoved() throws IOException {
    try (var leader = manager("m1").elected(1);
        var repair = repair("m1")) {
      leader.write("gone", 1, "one", "two", "three");
      leader.write("kept", 1, "four");
      leader.journal().removePayloads("gone", 4).toCompletableFuture().join();
      var before = keyspace.tables().log().readRange(2, 5);
      keyspace.loseLog(3, 5);
      assertThat(repair.refill(null)).isEqualTo(3);
      var after = keyspace.tables().log().readRange(2, 5);
      assertThat(after).extracting(LogRow::isEmptied).containsExactly(true, true, true, false);
      assertThat(after.get(1).payload().bytes()).isEqualTo(before.get(1).payload().bytes());
    }
  }

  @Test
  void aFreshManagerDoesNotBeginItsTermInAHole() throws IOException {
    List<String> before;
    try (var leader = manager("m1").elected(1)) {
      leader.write("a", 1, "one");
      leader.write("a", 2, "two");
      leader.write("a", 3, "three");
      before = leader.texts();
    }
    keyspace.loseLog(3, 3);
    try (var fresh = manager("m2");
        var repair = repair("m2")) {
      fresh.won(2);
      assertThat(fresh.awaitLoss()).contains("has lost event 3 of the log");
      assertThat(fresh.journal().leadership().isReady()).isFalse();
      assertThatThrownBy(() -> repair.acceptLoss("m2", Instant.EPOCH, NO_NOTICE))
          .isInstanceOf(CopyFailedException.class)
          .hasMessageContaining("skep restore --at 2");
      assertThat(repair.refill(null)).as("from the entity's own row").isEqualTo(1);
      fresh.awaitWell();
      assertThat(fresh.texts()).startsWith(before.toArray(String[]::new)).hasSize(5);
    }
  }

  @Test
  void aManagerThatHasSeenLessStopsOnTheReportOfOneThatHasRestarted() throws IOException {
    List<String> before = writeTwoTerms();
    loseSecondTerm();
    try (var restarted = manager("m1");
        var fresh = manager("m2")) {
      assertThat(restarted.awaitLoss()).contains("has lost events 3 to 4 of the log (term 2)");
      fresh.won(3);
      assertThat(fresh.awaitLoss()).contains("events 3 to 4", "as manager m1 reports");
      try (var without = repair("m2");
          var with = repair("m1")) {
        without.refill(null);
        assertThat(without.check().missing()).containsExactly("events 3 to 4 of the log");
        assertThat(with.refill(null)).isEqualTo(2);
      }
      fresh.awaitWell();
      assertThat(fresh.texts()).startsWith(before.toArray(String[]::new)).hasSize(5);
      assertThat(fresh.payloadsOf("a")).isEqualTo(List.of("one", "two"));
    }
  }

  @Test
  void anEntityIsNotReadWithoutItsNewestEvents() throws IOException {
    try (var leader = manager("m1").elected(1);
        var repair = repair("elsewhere")) {
      leader.write("a", 1, "one", "two", "three");
      keyspace.loseOfEntity("a", 3);
      assertThatThrownBy(() -> leader.payloadsOf("a"))
          .hasMessageContaining("has lost event 3 of a in the table messages");
      leader.awaitLoss();
      assertThat(repair.check().missing())
          .containsExactly("1 event in the table messages, the first at index 4");
      assertThat(repair.refill(null)).isEqualTo(1);
      leader.awaitWell();
      assertThat(leader.payloadsOf("a")).hasSize(3);
    }
  }

  @Test
  @Tag("exhaustive")
  void theRowOfASingleEmptiedEventIsPutBackWithoutItsPayload() throws IOException {
    try (var leader = manager("m1").elected(1);
        var repair = repair("elsewhere")) {
      leader.write("a", 1, "one", "two", "three");
      leader.emptyEach("a", List.of(3L));
      keyspace.loseOfEntity("a", 2);
      assertThatThrownBy(() -> leader.payloadsOf("a")).hasMessageContaining("events 2 to 3 of a");
      leader.awaitLoss();
      assertThat(repair.refill(null)).isEqualTo(2);
      leader.awaitWell();
      assertThat(leader.payloadsOf("a")).hasSize(3).contains("one", "three").doesNotContain("two");
    }
  }

  @Test
  @Tag("exhaustive")
  void aHoleBehindTheCacheIsFoundWithoutARead() {
    try (var leader = manager("m1").elected(1)) {
      leader.write("a", 1, "one", "two", "three");
      keyspace.loseLog(2, 2);
      assertThat(leader.awaitLoss()).contains("has lost event 2 of the log");
    }
  }

  @Test
  @Tag("exhaustive")
  void aManagerThatReturnsToAReplacedEndStopsAllUntilTheLossIsAccepted() throws IOException {
    writeTwoTerms();
    loseSecondTerm();
    try (var fresh = manager("m2").elected(3)) {
      fresh.write("a", 2, "another two");
      try (var returned = manager("m1")) {
        assertThat(returned.awaitLoss()).contains("events 3 to 4");
        assertThat(fresh.awaitLoss()).contains("as manager m1 reports");
      }
      try (var repair = repair("m1")) {
        assertThat(repair.refill(null)).isZero();
        assertThat(repair.check().missing())
            .containsExactly(
                "events 3 to 4 of the log (term 2), replaced by those of a later leader");
        repair.acceptLoss("m1", Instant.EPOCH, NO_NOTICE);
        assertThat(repair.check().missing()).isEmpty();
      }
      fresh.awaitIndex(6); // the repair's term, and its own next one
      fresh.awaitWell();
      fresh.write("a", 3, "three");
      try (var returned = manager("m1")) {
        returned.awaitIndex(7);
        assertThat(returned.payloadsOf("a")).isEqualTo(List.of("one", "another two", "three"));
      }
    }
  }

  @Test
  @Tag("exhaustive")
  void anAcceptedLossEndsTheLogWithATermOfItsOwn() throws IOException {
    writeTwoTerms();
    keyspace.loseLog(2, 4);
    keyspace.run("INSERT INTO ks.snapshots (persistence_id, sequence_nr) VALUES ('a', 2)");
    try (var repair = repair("m1")) {
      repair.acceptLoss("m1", Instant.EPOCH, NO_NOTICE);
    }
    assertThat(keyspace.run("SELECT * FROM ks.snapshots")).isEmpty();
    try (var leader = manager("m1").elected(3)) {
      assertThat(leader.payloadsOf("a")).isEmpty();
      assertThat(leader.texts())
          .containsExactly(
              "1 TermOpened[term=1, node=m1]",
              "2 TermOpened[term=3, node=m1]",
              "3 TermOpened[term=4, node=m1]");
    }
  }

  @Test
  @Tag("exhaustive")
  void aBackupRefillsAKeyspaceThatHasLostEverything() throws IOException {
    List<String> before = writeTwoTerms();
    var events = new ArrayList<CopiedEvent>();
    try (var source = CassandraKeyspace.source(keyspace.settings(), CIPHER)) {
      events.addAll(source.readAfter(0));
    }
    List.of("skep_log", "skep_terms", "messages")
        .forEach(table -> keyspace.run("TRUNCATE ks." + table));
    try (var repair = repair("m2")) {
      assertThat(repair.refill(new Listed(events))).isEqualTo(4);
    }
    try (var leader = manager("m2").elected(3)) {
      assertThat(leader.texts()).startsWith(before.toArray(String[]::new)).hasSize(5);
      assertThat(leader.payloadsOf("a")).isEqualTo(List.of("one", "two"));
    }
  }

  private record Listed(List<CopiedEvent> events) implements EventSource {
    @Override
    public long lastIndex() {
      return events.size();
    }

    @Override
    public List<CopiedEvent> readAfter(long index) {
      return events.subList((int) index, events.size());
    }

    @Override
    public void close() {}
  }

  private List<String> writeTwoTerms() {
    try (var leader = manager("m1").elected(1)) {
      leader.write("a", 1, "one");
      leader.deposed();
      leader.elected(2);
      leader.write("a", 2, "two");
      return leader.texts();
    }
  }

  /** Leaves the keyspace as it was before the second election. */
  private void loseSecondTerm() {
    keyspace.loseLog(3, 4);
    keyspace.loseOfEntity("a", 2);
    keyspace.run("DELETE FROM ks.skep_terms WHERE swarm = 'skep' AND term = 2");
    keyspace.run("UPDATE ks.skep_terms SET open_term = 1, raft_term = 1 WHERE swarm = 'skep'");
  }

  private TestManager manager(String name) {
    return new TestManager(
        keyspace.server, keyspace.name, name, TestManager.in(folder.resolve(name)));
  }

  private JournalRepair repair(String manager) {
    return CassandraKeyspace.repair(keyspace.settings(), CIPHER, folder.resolve(manager));
  }
}
