package io.skep.journal.raft;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.skep.journal.JournalUnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If the disk is full, writes are refused at once, nothing is lost, and the journal recovers
 * afterwards.
 */
@Tag("engine")
final class FullDiskTest {
  private static final int MEBIBYTE = 1 << 20;

  @TempDir Path parent;
  private Path disk;

  @BeforeEach
  void mountSmallDisk() throws Exception {
    disk = Files.createDirectory(parent.resolve("disk"));
    assumeThat(run("mount", "-t", "tmpfs", "-o", "size=120m", "tmpfs", disk.toString()))
        .as("a small disk can be mounted (needs root)")
        .isZero();
  }

  @AfterEach
  void unmount() throws Exception {
    run("umount", "-l", disk.toString());
  }

  @Test
  void aFullDiskRefusesWritesAndLosesNothing() throws IOException {
    fillAndRecover(0);
  }

  @Test
  void writesStopBeforeTheReserveIsUsed() throws IOException {
    fillAndRecover(8L * MEBIBYTE);
  }

  @Test
  void aLeaderWithAFullDiskHandsOverAndItsWritesGoOnElsewhere() throws IOException {
    var reserve = 32L * MEBIBYTE;
    var small = Map.of("m1", disk.resolve("m1"));
    try (var managers = new TestManagers(parent, 64L * MEBIBYTE, reserve, small)) {
      managers.with("m1", "m2", "m3").writeAll("a", 1, 5);
      var ballast = disk.resolve("ballast");
      Files.write(ballast, new byte[90 * MEBIBYTE]);
      await().until(() -> !managers.leaderName().equals("m1"));
      managers.writeAll("a", 6, 10);
      Files.delete(ballast);
      await().until(() -> managers.get("m1").whyUnavailable().isEmpty());
      managers.awaitSame();
      assertThat(TestManagers.payloadsOf(managers.get("m1"), "a")).hasSize(10);
    }
  }

  /**
   * A follower with a full disk responds to the leader, but stores nothing. With a third manager
   * down there is no quorum, so the leader must not accept writes.
   */
  @Test
  void aLeaderWhoseOnlyFollowerHasAFullDiskHasNoMajority() throws IOException {
    var small = Map.of("m2", disk.resolve("m2"));
    try (var managers = new TestManagers(parent, 64L * MEBIBYTE, 1L * MEBIBYTE, small)) {
      managers.with("m1", "m2", "m3").writeAll("a", 1, 5);
      managers.stop("m3");
      var ballast = disk.resolve("ballast");
      fill(ballast);
      var leader = managers.get("m1");
      var text = "x".repeat(50_000);
      var number = new AtomicLong(5);
      await()
          .until(
              () -> {
                var _ = TestManagers.offer(leader, "a", number.incrementAndGet(), text);
                return !leader.managers().hasQuorum();
              });
      Files.delete(ballast);
      await(TestManagers.offer(managers.leader(), "b", 1, "after"));
    }
  }

  private static void fill(Path ballast) throws IOException {
    try (var out = Files.newOutputStream(ballast)) {
      while (true) {
        out.write(new byte[4096]);
      }
    } catch (IOException full) {
      assertThat(full).hasMessageContaining("No space left");
    }
  }

  private void fillAndRecover(long reserve) throws IOException {
    var ballast = disk.resolve("ballast");
    Files.write(ballast, new byte[60 * MEBIBYTE]);
    var config =
        RaftJournalConfig.standalone(
            disk.resolve("journal"), "m1", TestJournal.limits(512L * MEBIBYTE, reserve));
    long acknowledged;
    try (var journal = TestJournal.open(config)) {
      acknowledged = writeUntilRefused(journal);
      assertThat(journal.journal().whyUnavailable())
          .hasValueSatisfying(
              why ->
                  assertThat(why.reason()).isEqualTo(JournalUnavailableException.Reason.DISK_FULL));
      assertThat(journal.log().readEntity("a")).hasSizeGreaterThanOrEqualTo((int) acknowledged);
      assertThat(await(journal.journal().lastIndexIfLeader()))
          .as("nobody else can have written, so reads go on")
          .hasValue(journal.log().lastIndex());
      Files.delete(ballast);
      await().until(() -> journal.journal().whyUnavailable().isEmpty());
      acknowledged = journal.journal().head("a").highestSequenceNr();
      journal.write("a", acknowledged + 1, "after");
    }
    try (var journal = TestJournal.open(config)) {
      assertThat(journal.log().readEntity("a")).hasSize((int) acknowledged + 1);
      assertThat(journal.payloadsOf("a")).endsWith("after");
    }
  }

  private static long writeUntilRefused(TestJournal journal) {
    var text = "x".repeat(50_000);
    for (long number = 1; ; number++) {
      try {
        journal.write("a", number, text);
      } catch (CompletionException refused) {
        assertThat(refused).hasCauseInstanceOf(JournalUnavailableException.class);
        return number - 1;
      }
    }
  }

  private static int run(String... command) throws IOException, InterruptedException {
    return new ProcessBuilder(command).inheritIO().start().waitFor();
  }
}
