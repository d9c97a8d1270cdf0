package io.skep.journal;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.journal.raft.TestManagers;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If the leader's process has ended, the others elect a new one without waiting for the timeout. In
 * all other cases they wait.
 */
@Tag("integration")
final class LostLeaderTest {
  private static final int ROUNDS = 3;

  @TempDir Path dir;
  private TestManagers managers;

  @BeforeEach
  void start() throws IOException {
    managers = TestManagers.patient(dir).with("m1", "m2", "m3");
    managers.writeAll("a", 1, 10);
  }

  @AfterEach
  void stop() {
    managers.close();
  }

  @Test
  void aLeaderThatIsGoneIsReplacedThoughNobodyWasSilentForLong() {
    var before = managers.leader().leadership().term();
    managers.vanish("m1");
    await()
        .until(
            () ->
                managers.get("m2").leadership().isReady()
                    || managers.get("m3").leadership().isReady());
    assertThat(managers.leader().leadership().term()).isEqualTo(before + 1);
    managers.writeAll("a", 11, 20);
  }

  @Test
  void aLeaderThatOnlyLostItsConnectionsLeadsOn() {
    var before = managers.leader().leadership().term();
    for (int round = 1; round <= ROUNDS; round++) {
      managers.breakConnections();
      managers.writeAll("b" + round, 1, 10);
    }
    assertThat(managers.leader().leadership().term()).isEqualTo(before);
    assertThat(managers.leaderName()).isEqualTo("m1");
  }

  /** This happens with a firewall. As the leader's messages still arrive, it has not failed. */
  @Test
  void aLeaderWhosePortRefusesTheOthersLeadsOnWhileTheyHearIt() {
    var before = managers.leader().leadership().term();
    managers.refuse("m1");
    for (int round = 1; round <= ROUNDS; round++) {
      managers.breakConnectionsOf("m2");
      managers.writeAll("b" + round, 1, 10);
    }
    assertThat(managers.leader().leadership().term()).isEqualTo(before);
    assertThat(managers.leaderName()).isEqualTo("m1");
  }
}
