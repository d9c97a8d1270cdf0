package io.skep.journal;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.external.files.Directories;
import io.skep.journal.raft.RaftJournal;
import io.skep.journal.raft.TestManagers;
import io.skep.model.spec.node.Reachability;
import io.skep.raft.GroupConfig.Start;
import io.skep.raft.Managers.Manager;
import io.skep.raft.MembershipException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Managers join, lead, leave and return; each acknowledged event is on all of them exactly once.
 */
@Tag("integration")
final class ManagersTest {
  @TempDir Path dir;
  private TestManagers managers;

  @BeforeEach
  void prepare() {
    managers = new TestManagers(dir, 1 << 20);
  }

  @AfterEach
  void stop() {
    managers.close();
  }

  @Test
  void aSecondAndThirdManagerHoldAllThatWasWritten() throws IOException {
    managers.with("m1");
    managers.writeAll("a", 1, 20);
    managers.join("m2");
    managers.join("m3");
    managers.writeAll("a", 21, 40);
    managers.awaitSame();
    for (var name : managers.names()) {
      assertThat(TestManagers.payloadsOf(managers.get(name), "a")).hasSize(40).endsWith("a-40");
      assertThat(managers.get(name).managers().members())
          .extracting(Manager::id)
          .containsExactly("m1", "m2", "m3");
      assertThat(managers.get(name).managers().leader()).contains("m1");
      assertThat(managers.get(name).managers().hasQuorum()).isTrue();
    }
  }

  /** As after an attempt that has timed out, although the new manager got all entries. */
  @Test
  void aNewManagerThatHasTheWholeLogIsAddedToAnIdleGroup() throws IOException {
    managers.with("m1", "m2", "m3");
    managers.writeAll("a", 1, 20);
    managers.awaitSame();
    managers.stop("m3");
    Files.move(dir.resolve("m3"), dir.resolve("m4"));
    managers.join("m4");
    assertThat(managers.leader().managers().members()).extracting(Manager::id).contains("m4");
    managers.writeAll("a", 21, 30);
    managers.awaitSame();
    assertThat(TestManagers.payloadsOf(managers.get("m4"), "a")).hasSize(30);
  }

  @Test
  void whenTheLeaderEndsAnotherLeadsAndNothingAcknowledgedIsLost() throws IOException {
    managers.with("m1", "m2", "m3");
    managers.writeAll("a", 1, 50);
    var before = managers.leader().leadership().term();
    managers.stop("m1");
    assertThat(managers.leader().leadership().term()).isGreaterThan(before);
    managers.writeAll("a", 51, 60);
    managers.awaitSame();
    for (var name : managers.names()) {
      assertThat(TestManagers.payloadsOf(managers.get(name), "a")).hasSize(60);
    }
    managers.start("m1", Start.FOUND);
    managers.awaitSame();
    assertThat(TestManagers.payloadsOf(managers.get("m1"), "a")).hasSize(60);
  }

  /** A removed leader must not keep the leadership over its open connections. */
  @Test
  void aLeaderWhoIsNoManagerAnyMoreIsNotHeardThoughItIsConnected() throws IOException {
    managers.with("m1", "m2", "m3");
    managers.writeAll("a", 1, 10);
    managers.awaitSame();
    managers.silence("m1");
    await().until(() -> !managers.leaderName().equals("m1"));
    managers.writeAll("a", 11, 20);
    assertThat(TestManagers.payloadsOf(managers.leader(), "a")).hasSize(20);
  }

  @Test
  void aManagerThatJoinsAfterARemovalHasTheSameLog() throws IOException {
    managers.with("m1", "m2");
    managers.writeAll("a", 1, 20);
    managers.writeAll("b", 1, 20);
    managers.leader().removePayloads("a", 1_000).toCompletableFuture().join();
    managers.join("m3");
    managers.writeAll("b", 21, 30);
    managers.awaitSame();
    for (String name : List.of("m1", "m2", "m3")) {
      assertThat(managers.get(name).log().readEntity("a")).as(name).isEmpty();
      assertThat(managers.get(name).log().readEntity("b")).as(name).hasSize(30);
      assertThat(managers.get(name).log().read(0, 1_000).stream().filter(StoredEvent::isEmptied))
          .as(name)
          .hasSize(20);
    }
  }

  /** Ratis leaves both files empty if it writes them on a full disk. */
  @Test
  void aManagerWhoseNotesAreEmptyIsOfTheSameGroupAgain() throws IOException {
    managers.with("m1", "m2", "m3");
    managers.writeAll("a", 1, 10);
    managers.awaitSame();
    await("the copies of both files")
        .ignoreException(UncheckedIOException.class)
        .until(
            () -> {
              try (var files = Files.walk(dir.resolve("m3"))) {
                return files.filter(each -> each.toString().endsWith(".kept")).count() == 2;
              }
            });
    managers.stop("m3");
    try (var files = Files.walk(dir.resolve("m3"))) {
      for (var file :
          files
              .filter(each -> each.endsWith("raft-meta") || each.endsWith("raft-meta.conf"))
              .toList()) {
        Files.writeString(file, "");
      }
    }
    managers.writeAll("a", 11, 20);
    managers.start("m3", Start.FOUND);
    // It returns with a much higher term than the others: they elect a leader again, and a write
    // now would be fenced.
    await().until(() -> managers.leader().leadership().term() > 1_000);
    managers.writeAll("a", 21, 30);
    managers.awaitSame();
    assertThat(TestManagers.payloadsOf(managers.get("m3"), "a")).hasSize(30);
    assertThat(managers.get("m3").managers().members()).hasSize(3);
  }

  /** As after a first start on a full disk, before Ratis has stored a configuration. */
  @Test
  void aManagerStartsWithAnEmptyBootstrapConfiguration() throws IOException {
    managers.with("m1");
    managers.stop("m1");
    try (var files = Files.walk(dir.resolve("m1"))) {
      var file = files.filter(each -> each.endsWith("raft-meta")).findAny().orElseThrow();
      Files.deleteIfExists(file.resolveSibling("raft-meta.conf"));
      Files.writeString(file.resolveSibling("raft-meta.bootstrap"), "");
    }
    managers.start("m1", Start.FOUND);
    managers.writeAll("a", 1, 10);
    assertThat(TestManagers.payloadsOf(managers.get("m1"), "a")).hasSize(10);
  }

  @Test
  void aManagerThatLagsBehindThePurgedLogFollowsWithoutGapOrDouble() throws IOException {
    managers.with("m1", "m2", "m3");
    managers.writeAll("a", 1, 10);
    managers.awaitSame();
    managers.stop("m3");
    writeUntilPurged();
    var seen = new CopyOnWriteArrayList<Long>();
    var late = managers.start("m3", Start.JOIN);
    late.log().subscribe(0, events -> events.forEach(event -> seen.add(event.index())));
    managers.awaitSame();
    managers.writeAll("after", 1, 10);
    managers.awaitSame();
    assertFollowed(late, seen);
    assertThat(TestManagers.payloadsOf(late, "after")).hasSize(10);
  }

  @Test
  void aNewManagerStartsFromACheckpointAndMayLead() throws IOException {
    managers.with("m1");
    writeUntilPurged();
    var seen = new CopyOnWriteArrayList<Long>();
    managers
        .start("m2", Start.JOIN)
        .log()
        .subscribe(0, events -> events.forEach(event -> seen.add(event.index())));
    await(managers.get("m1").managers().add("m2", managers.address("m2")));
    managers.awaitSame();
    assertFollowed(managers.get("m2"), seen);
    await(managers.get("m1").managers().transferLeadership("m2"));
    await().until(() -> managers.get("m2").leadership().isReady());
    managers.writeAll("by-m2", 1, 5);
    managers.awaitSame();
    assertThat(TestManagers.payloadsOf(managers.get("m1"), "by-m2")).hasSize(5);
    // The installed snapshot is found after a restart.
    managers.stop("m2");
    managers.start("m2", Start.JOIN);
    managers.awaitSame();
    assertThat(TestManagers.payloadsOf(managers.get("m2"), "by-m2")).hasSize(5);
  }

  @Test
  void aRemovedManagerIsToldSoAndTheOthersGoOn() throws IOException {
    managers.with("m1", "m2", "m3");
    await(managers.leader().managers().remove("m2"));
    await(managers.get("m2").managers().removed());
    assertThat(managers.get("m2").whyUnavailable())
        .hasValueSatisfying(
            why -> assertThat(why.reason()).isEqualTo(JournalUnavailableException.Reason.REMOVED));
    managers.stop("m2");
    managers.writeAll("a", 1, 5);
    assertThat(managers.leader().managers().members()).hasSize(2);
  }

  @Test
  void theLeaderCanBeRemoved() throws IOException {
    managers.with("m1", "m2", "m3");
    managers.writeAll("a", 1, 5);
    await(managers.get("m1").managers().remove("m1"));
    await(managers.get("m1").managers().removed());
    managers.stop("m1");
    managers.writeAll("a", 6, 8);
    assertThat(managers.leader().managers().members())
        .extracting(Manager::id)
        .containsExactly("m2", "m3");
  }

  @Test
  void aManagerThatWasRemovedWhileItWasDownIsToldWhenItComesBack() throws IOException {
    managers.with("m1", "m2", "m3");
    managers.stop("m3");
    await(managers.leader().managers().remove("m3"));
    var back = managers.start("m3", Start.JOIN);
    await(back.managers().removed());
  }

  @Test
  void theLastManagerCannotBeRemoved() throws IOException {
    managers.with("m1");
    var leader = managers.leader();
    assertThatThrownBy(() -> await(leader.managers().remove("m1")))
        .hasRootCauseInstanceOf(MembershipException.class)
        .hasMessageContaining("last manager");
  }

  @Test
  void onlyTheLeaderChangesTheGroupAndOthersNameIt() throws IOException {
    managers.with("m1", "m2");
    managers.awaitSame();
    assertThatThrownBy(() -> await(managers.get("m2").managers().add("m9", "127.0.0.1:1")))
        .hasRootCauseInstanceOf(MembershipException.class)
        .hasMessageContaining("m1 leads the managers");
  }

  /**
   * The group makes one change at a time, so proposing an unreachable manager would delay others
   * for minutes.
   */
  @Test
  void aManagerThatNobodyReachesIsNotProposed() throws IOException {
    managers.with("m1");
    managers.address("m9");
    managers.refuse("m9");
    var refused = managers.leader().managers().add("m9", managers.address("m9"));
    assertThatThrownBy(() -> await(refused))
        .hasRootCauseInstanceOf(MembershipException.class)
        .hasMessageContaining("could not connect to prospective new cluster member");
    assertThat(managers.leader().managers().members()).hasSize(1);
  }

  /**
   * Ratis checks whether a new member responds only when it is idle, which is never the case during
   * writes.
   */
  @Test
  void aNewManagerThatFallsSilentHoldsUpNoOtherUnderWrites() throws IOException {
    managers.with("m1");
    managers.start("m9", Start.JOIN);
    managers.cutOff("m9");
    var silent = managers.leader().managers().add("m9", managers.address("m9"));
    managers.start("m2", Start.JOIN);
    var healthy =
        managers.leader().managers().add("m2", managers.address("m2")).toCompletableFuture();
    for (long number = 1; !healthy.isDone(); number++) {
      managers.writeAll("busy", number, number);
    }
    await(healthy);
    assertThat(silent.toCompletableFuture()).isNotDone();
    assertThat(managers.leader().managers().members())
        .extracting(Manager::id)
        .containsExactly("m1", "m2");
  }

  /** Otherwise the dead manager would keep its vote, and the next failure could stop all writes. */
  @Test
  void whoJoinsAtTheAddressOfADeadManagerTakesItsPlace() throws IOException {
    managers.with("m1", "m2", "m3");
    managers.stop("m3");
    managers.settle("m4", "m3");
    managers.join("m4");
    managers.writeAll("a", 1, 5);
    assertThat(managers.leader().managers().members())
        .extracting(Manager::id)
        .containsExactly("m1", "m2", "m4");
    managers.awaitSame();
    managers.stop("m2");
    managers.writeAll("a", 6, 10);
  }

  /** Ratis keeps using the first address of a member, even if the group has agreed on another. */
  @Test
  void aManagerIsFollowedToAnotherAddress() throws IOException {
    managers.with("m1", "m2", "m3");
    managers.move("m3");
    managers.writeAll("a", 1, 5);
    await(managers.leader().managers().add("m3", managers.address("m3")));
    managers.awaitSame();
    managers.stop("m2");
    managers.writeAll("a", 6, 10);
    managers.awaitSame();
    assertThat(TestManagers.payloadsOf(managers.get("m3"), "a")).hasSize(10);
  }

  /** No new address can be committed without a leader, and none is elected at the old ones. */
  @Test
  void managersThatHaveAllMovedElectALeaderOnceTheyAreRedirected() throws IOException {
    List<String> all = List.of("m1", "m2", "m3");
    managers.with("m1", "m2", "m3");
    for (String name : all) {
      managers.move(name);
    }
    await().until(() -> all.stream().noneMatch(name -> managers.get(name).managers().hasQuorum()));
    await().until(() -> all.stream().noneMatch(name -> managers.get(name).leadership().isReady()));
    for (String name : all) {
      for (String other : all) {
        managers.get(name).managers().redirect(other, managers.address(other));
      }
    }
    managers.writeAll("a", 1, 5);
    for (String name : all) {
      await(managers.leader().managers().add(name, managers.address(name)));
    }
    managers.writeAll("a", 6, 10);
    managers.awaitSame();
    assertThat(managers.get("m3").managers().members())
        .extracting(Manager::address)
        .containsExactly(managers.address("m1"), managers.address("m2"), managers.address("m3"));
  }

  @Test
  void aManagerThatDoesNotAnswerIsUnreachableAndWithoutAMajorityThereIsNoQuorum()
      throws IOException {
    managers.with("m1", "m2", "m3");
    managers.stop("m2");
    var leader = managers.get("m1").managers();
    await()
        .until(
            () ->
                leader.members().stream()
                    .anyMatch(
                        one ->
                            one.id().equals("m2")
                                && one.reachability() == Reachability.UNREACHABLE));
    assertThat(leader.hasQuorum()).isTrue();
    managers.stop("m3");
    await().until(() -> !leader.hasQuorum());
    await().until(() -> !managers.get("m1").leadership().isReady());
    assertThat(managers.get("m1").log().readEntity(TermOpened.PERSISTENCE_ID)).isNotEmpty();
  }

  @Test
  void aLostMajorityIsGivenUpByForceAndAllThatTheLogHoldsStays() throws IOException {
    managers.with("m1", "m2", "m3");
    managers.writeAll("a", 1, 30);
    managers.awaitSame();
    long term = managers.leader().leadership().term();
    for (var name : managers.names()) {
      managers.stop(name);
    }
    managers.start("m2", Start.FORCE_NEW_GROUP);
    managers.writeAll("a", 31, 35);
    assertThat(managers.leader().leadership().term()).isGreaterThan(term);
    assertThat(TestManagers.payloadsOf(managers.get("m2"), "a")).hasSize(35);
    assertThat(managers.get("m2").managers().members())
        .extracting(Manager::id)
        .containsExactly("m2");
    managers.stop("m2");
    managers.start("m2", Start.JOIN);
    managers.join("m4");
    managers.writeAll("a", 36, 36);
    managers.awaitSame();
    assertThat(TestManagers.payloadsOf(managers.get("m4"), "a")).hasSize(36);
  }

  /**
   * Writes until the first entries of the log are deleted, so that managers without them need a
   * snapshot.
   */
  private void writeUntilPurged() {
    var padding = "x".repeat(100_000);
    long last = 0;
    do {
      managers.writeAll("big", last + 1, last + 10, padding);
      last += 10;
    } while (holdsTheFirstEntry(managers.leaderName()) && last < 1000);
    assertThat(last).as("events until the leader's log was purged").isLessThan(1000);
    managers.writeAll("small", 1, 100);
  }

  private boolean holdsTheFirstEntry(String name) {
    Path raft = dir.resolve(name).resolve("raft");
    assertThat(raft).isDirectory();
    try {
      return Directories.walk(raft).stream()
          .anyMatch(file -> file.getFileName().toString().matches("log_(inprogress_0|0-.*)"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void assertFollowed(RaftJournal journal, CopyOnWriteArrayList<Long> seen) {
    long last = journal.log().lastIndex();
    await().until(() -> seen.size() >= last);
    assertThat(seen).containsExactlyElementsOf(LongStream.rangeClosed(1, last).boxed().toList());
  }
}
