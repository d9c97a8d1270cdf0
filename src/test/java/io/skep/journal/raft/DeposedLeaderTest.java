package io.skep.journal.raft;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.journal.TermOpened;
import io.skep.journal.WriteFencedException;
import io.skep.raft.LeadershipListener;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader that was isolated or replaced acknowledges nothing that the others do not have. */
@Tag("integration")
final class DeposedLeaderTest {
  @TempDir Path dir;
  private TestManagers managers;

  @BeforeEach
  void start() throws IOException {
    managers = new TestManagers(dir, 64 << 20).with("m1", "m2", "m3");
  }

  @AfterEach
  void stop() {
    managers.close();
  }

  @Test
  void aLeaderThatIsCutOffAcknowledgesNothingAndItsWritesAreFencedWhenItReturns() {
    var deposed = managers.get("m1");
    managers.writeAll("a", 1, 5);
    managers.cutOff("m1");
    var lost = TestManagers.offer(deposed, "a", 6, "never");
    await().until(() -> !deposed.leadership().isReady());
    assertThat(managers.leaderName()).isNotEqualTo("m1");
    managers.writeAll("a", 6, 7);
    assertThat(lost).isNotDone();
    assertThat(deposed.managers().hasQuorum()).isFalse();
    managers.heal();
    assertThatThrownBy(() -> await(lost)).hasRootCauseInstanceOf(WriteFencedException.class);
    managers.awaitSame();
    for (var name : managers.names()) {
      assertThat(TestManagers.payloadsOf(managers.get(name), "a"))
          .containsExactly("a-1", "a-2", "a-3", "a-4", "a-5", "a-6", "a-7");
    }
    assertThatThrownBy(() -> await(TestManagers.offer(deposed, "a", 8, "by a follower")))
        .hasRootCauseInstanceOf(WriteFencedException.class);
  }

  /**
   * An isolated leader must not answer reads. Ratis alone does not ensure this: it does not ask the
   * other managers again if nothing was written since the last time.
   */
  @Test
  void whoIsCutOffCannotSayHowLongTheLogIsThoughItBelievesToLead() {
    var deposed = managers.get("m1");
    managers.writeAll("a", 1, 5);
    assertThat(await(deposed.lastIndexIfLeader())).hasValue(deposed.log().lastIndex());
    assertThat(await(managers.get("m2").lastIndexIfLeader())).isEmpty();
    managers.cutOff("m1");
    assertThat(await(deposed.lastIndexIfLeader())).isEmpty();
    await().until(() -> !managers.leaderName().equals("m1"));
    managers.writeAll("a", 6, 7);
    managers.heal();
    managers.awaitSame();
    assertThat(await(managers.leader().lastIndexIfLeader())).hasValue(deposed.log().lastIndex());
  }

  /** Ratis checks its quorum only when it is idle. */
  @Test
  void whoIsCutOffCeasesToLeadThoughItsClientsWriteAllTheTime() {
    var deposed = managers.get("m1");
    managers.cutOff("m1");
    var number = new AtomicLong();
    try (var writer = Executors.newSingleThreadScheduledExecutor()) {
      var _ =
          writer.scheduleAtFixedRate(
              () -> {
                var _ = TestManagers.offer(deposed, "w", number.incrementAndGet(), "never");
              },
              0,
              5,
              TimeUnit.MILLISECONDS);
      await().until(() -> !deposed.leadership().isReady());
      writer.shutdownNow();
    }
    managers.heal();
  }

  @Test
  void whatWaitsWithoutAMajorityIsWrittenOnceOrRefusedAndTheAnswerSaysWhich() {
    managers.writeAll("a", 1, 5);
    managers.cutOff("m2");
    managers.cutOff("m3");
    var waiting = TestManagers.offer(managers.get("m1"), "a", 6, "a-6");
    await().until(() -> !managers.get("m1").leadership().isReady());
    assertThat(waiting).isNotDone();
    managers.heal();
    var written = await(waiting.handle((operationResult, refused) -> refused == null));
    managers.awaitSame();
    for (var name : managers.names()) {
      assertThat(TestManagers.payloadsOf(managers.get(name), "a")).hasSize(written ? 6 : 5);
    }
  }

  @Test
  void nothingAcknowledgedIsLostOrDoubleWhileLeadersChange() {
    var ledBy = new ConcurrentHashMap<Long, Set<String>>();
    managers
        .names()
        .forEach(name -> managers.get(name).leadership().subscribe(new Noted(name, ledBy)));
    var acknowledged = new ConcurrentHashMap<String, Long>();
    for (int round = 1; round <= 4; round++) {
      var offered = offerEverywhere(round, acknowledged);
      var leader = managers.leaderName();
      if (round % 2 == 0) {
        managers.cutOff(leader);
        await().until(() -> !managers.get(leader).leadership().isReady());
        managers.leader();
        managers.heal();
      } else {
        var next = managers.follower();
        await(managers.get(leader).managers().transferLeadership(next));
      }
      managers.leader();
      settle(offered);
    }
    managers.writeAll("end", 1, 1);
    managers.awaitSame();
    check(acknowledged);
    assertThat(ledBy.values())
        .as("leaders of each term: %s", ledBy)
        .allMatch(one -> one.size() == 1);
  }

  /**
   * Tries to write on every manager, as if each was the leader; only the writes on the actual
   * leader may succeed.
   */
  private List<CompletableFuture<OperationResult>> offerEverywhere(
      int round, Map<String, Long> acknowledged) {
    var offered = new ArrayList<CompletableFuture<OperationResult>>();
    var leader = managers.leader();
    for (int entity = 0; entity < 20; entity++) {
      var name = "r" + round + "-e" + entity;
      for (long number = 1; number <= 20; number++) {
        long at = number;
        offered.add(
            TestManagers.offer(leader, name, number, name + "-" + number)
                .whenComplete(
                    (operationResult, error) -> {
                      if (operationResult instanceof OperationResult.Done) {
                        acknowledged.merge(name, at, Math::max);
                      }
                    }));
      }
    }
    return offered;
  }

  private static void settle(List<CompletableFuture<OperationResult>> offered) {
    await().until(() -> offered.stream().allMatch(CompletableFuture::isDone));
  }

  private void check(Map<String, Long> acknowledged) {
    assertThat(acknowledged).isNotEmpty();
    for (var name : managers.names()) {
      var journal = managers.get(name);
      acknowledged.forEach(
          (entity, number) -> {
            var payloads = TestManagers.payloadsOf(journal, entity);
            assertThat(payloads).hasSizeGreaterThanOrEqualTo(number.intValue());
            assertThat(payloads)
                .containsExactlyElementsOf(
                    LongStream.rangeClosed(1, payloads.size())
                        .<Object>mapToObj(n -> entity + "-" + n)
                        .toList());
          });
      var terms =
          journal.log().readEntity(TermOpened.PERSISTENCE_ID).stream()
              .map(event -> ((TermOpened) event.payload()).term())
              .toList();
      assertThat(terms).doesNotHaveDuplicates().isSorted();
    }
  }

  /** Records which managers have led in which term. */
  private record Noted(String name, Map<Long, Set<String>> ledBy) implements LeadershipListener {
    @Override
    public void ready(long term) {
      ledBy.computeIfAbsent(term, any -> ConcurrentHashMap.newKeySet()).add(name);
    }

    @Override
    public void lost(long term) {}
  }
}
