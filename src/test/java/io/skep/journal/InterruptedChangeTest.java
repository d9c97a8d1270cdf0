package io.skep.journal;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.external.files.Directories;
import io.skep.journal.raft.TestManagers;
import io.skep.raft.GroupConfig.Start;
import io.skep.raft.Managers.Manager;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The leader fails while a manager is added or removed. Such a change has two entries: a joint
 * configuration of the old and the new members, and then the new one.
 */
@Tag("exhaustive")
final class InterruptedChangeTest {
  private static final String RECEIVING = "RaftServerImpl.appendEntries";

  /** Time for an election, whose timeout is at most twice the least one. */
  private static final Duration LONG = TestManagers.ELECTION_TIMEOUT.multipliedBy(3);

  @TempDir Path dir;
  private TestManagers managers;
  private final Set<String> missing = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean completed = new AtomicBoolean();

  @AfterEach
  void stop() {
    CodeInjectionForTesting.remove(RECEIVING);
    managers.close();
  }

  private void start(String... names) throws IOException {
    managers = new TestManagers(dir, 1 << 20).with(names);
    await(managers.leader().managers().transferLeadership("lead"));
    managers.writeAll("a", 1, 10);
    managers.awaitSame();
  }

  /** Of the next change, the first leader gets only the joint entry through, and only to these. */
  private void deliverJointTo(List<String> receivers) {
    CodeInjectionForTesting.put(
        RECEIVING,
        (to, from, arguments) -> {
          var request = (AppendEntriesRequestProto) arguments[1];
          for (var entry : request.getEntriesList()) {
            if (!from.toString().equals("lead")
                && entry.hasConfigurationEntry()
                && entry.getConfigurationEntry().getOldPeersCount() == 0) {
              completed.set(true);
            }
            if (from.toString().equals("lead")
                && !request.getInitializing()
                && entry.hasConfigurationEntry()
                && (entry.getConfigurationEntry().getOldPeersCount() == 0
                    || !receivers.contains(to.toString()))) {
              missing.add(to.toString());
              throw new IllegalStateException("lost by the test");
            }
          }
          return true;
        });
  }

  private List<String> membersAt(String name) {
    return managers.get(name).managers().members().stream().map(Manager::id).toList();
  }

  private void awaitStuck() {
    await().during(Duration.ofSeconds(2)).until(() -> !missing.isEmpty());
  }

  private void killLeader() {
    managers.vanish("lead");
    managers.stop("lead");
  }

  private void assertWrites() {
    managers.writeAll("a", 11, 20);
    assertThat(TestManagers.payloadsOf(managers.leader(), "a")).hasSize(20);
  }

  @ParameterizedTest
  @ValueSource(strings = {"x", "a", "a x", "a b x"})
  void threeOfFourGoOnDuringARemoval(String receivers) throws IOException {
    start("lead", "a", "b", "x");
    deliverJointTo(List.of(receivers.split(" ")));
    var _ = managers.leader().managers().remove("x");
    awaitStuck();
    killLeader();
    assertWrites();
    await(managers.leader().managers().remove("x"));
    await(managers.get("x").managers().removed());

    managers.stop("x");
    Directories.delete(dir.resolve("x"));
    managers.join("x");
    managers.writeAll("a", 21, 30);
    managers.awaitSame();
    assertThat(membersAt("x")).containsExactlyInAnyOrder("lead", "a", "b", "x");
  }

  /** The next leader completes the change, and then has no majority without the new member. */
  @ParameterizedTest
  @CsvSource({"a, true", "a b, false", "a x, true"})
  void threeOfFourGoOnDuringAnAddition(String receivers, boolean restarts) throws IOException {
    start("lead", "a", "b");
    managers.start("x", Start.JOIN);
    deliverJointTo(List.of(receivers.split(" ")));
    var _ = managers.leader().managers().add("x", managers.address("x"));
    awaitStuck();
    if (restarts) {
      managers.stop("x");
    } else {
      managers.cutOff("x");
    }
    killLeader();
    var survivor = managers.get("a").managers();
    await().during(LONG).until(() -> completed.get() && survivor.leader().isEmpty());
    if (restarts) {
      managers.start("x", Start.JOIN);
    } else {
      managers.heal();
    }
    assertWrites();
    managers.awaitSame();
    assertThat(membersAt("x")).containsExactlyInAnyOrder("lead", "a", "b", "x");
  }

  @Test
  void aNewMemberCanLeadAtOnce() throws IOException {
    start("lead", "a", "b");
    managers.join("x");
    await(managers.leader().managers().transferLeadership("x"));
    assertWrites();
    assertThat(managers.leaderName()).isEqualTo("x");
  }

  @Test
  void theLastManagerGoesOnAfterARestartDuringARemoval() throws IOException {
    start("lead", "x");
    deliverJointTo(List.of());
    var _ = managers.leader().managers().remove("x");
    awaitStuck();
    managers.stop("x");
    managers.stop("lead");
    managers.start("lead", Start.JOIN);
    assertWrites();
    assertThat(membersAt("lead")).containsExactly("lead");
  }

  @Test
  void twoManagersGoOnAfterARestartOfBothDuringAnAddition() throws IOException {
    start("lead");
    managers.start("x", Start.JOIN);
    deliverJointTo(List.of("x"));
    var _ = managers.leader().managers().add("x", managers.address("x"));
    awaitStuck();
    managers.stop("x");
    managers.stop("lead");
    CodeInjectionForTesting.remove(RECEIVING);
    managers.start("lead", Start.JOIN);
    managers.start("x", Start.JOIN);
    assertWrites();
  }

  @Test
  void aMinorityElectsNobodyDuringARemoval() throws IOException {
    start("lead", "a", "b", "x");
    deliverJointTo(List.of("a", "x"));
    var _ = managers.leader().managers().remove("x");
    awaitStuck();
    managers.stop("b");
    killLeader();
    var survivor = managers.get("a").managers();
    await().during(LONG).until(() -> survivor.leader().isEmpty());
    managers.start("b", Start.JOIN);
    assertWrites();
  }
}
