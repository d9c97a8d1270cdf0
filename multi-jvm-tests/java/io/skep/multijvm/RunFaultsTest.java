package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.EngineTest;
import io.skep.testbed.ShellSession;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code skep run} through a follower, with its task on a worker, while daemons fail. */
@EngineTest
@Tag("exhaustive")
final class RunFaultsTest {
  private static final int WORKER = 3;

  @TempDir static Path folder;
  private static Swarm swarm;
  private int leader;
  private SkepDaemon follower;

  /** Only the volume ties the service to the worker. */
  @BeforeAll
  static void start() {
    swarm = Swarm.start("node", 4);
    ShellSession.run(
            swarm.daemon(0),
            folder,
            """
            set -e
            docker service create -d --no-resolve-image --name db --replicas 0 --mount src=data,dst=/data busybox
            skep run --node node3 db -- true
            docker node promote node1 node2
            """)
        .orThrow();
  }

  @AfterAll
  static void stop() {
    swarm.close();
  }

  @BeforeEach
  void findFollower() {
    List<String> nodes =
        await()
            .until(
                () ->
                    swarm
                        .docker(0)
                        .run("node", "ls", "--format", "{{.Status}}{{.ManagerStatus}}")
                        .out()
                        .lines()
                        .toList(),
                all ->
                    all.stream()
                        .sorted()
                        .toList()
                        .equals(
                            List.of("Ready", "ReadyLeader", "ReadyReachable", "ReadyReachable")));
    leader = nodes.indexOf("ReadyLeader");
    follower = swarm.daemon((leader + 1) % 3);
  }

  @Test
  void bytesPassUnchangedWhereTheDataIs() {
    assertThat(ok("skep run --json db -- echo hi"))
        .contains("\"node\":\"node3\"", "\"text\":\"hi\\n\"");
    ok("head -c 20000000 /dev/urandom >sent; skep run db -- cat <sent | (sleep 15; cmp - sent)");
    assertThat(ok("yes | skep run db -- head -n 1")).isEqualTo("y\n");
    assertThat(ok("skep run db -- yes | head -n 1")).isEqualTo("y\n");
    awaitNoContainer();
  }

  @Test
  void itOutlivesTheLeaderAndALease() throws IOException {
    try (ShellSession user = begin("failover", "read word; sleep 45; echo $word; exit 3")) {
      swarm.daemon(leader).kill9();
      user.type("afterwards\n");
      user.see("afterwards");
      assertThat(user.exit()).isEqualTo(3);
    } finally {
      swarm.daemon(leader).restart();
    }
    hasRunOnce("failover");
  }

  @Test
  void theLeaderCleansUpAfterAManagerThatLostItsClients() throws IOException {
    try (ShellSession user = begin("manager", "sleep 9999")) {
      follower.kill9();
      follower.restart();
      user.see("lost the connection to the daemon");
      assertThat(user.exit()).isEqualTo(125);
    }
    hasRunOnce("manager");
  }

  /** Whether the node counts as down meanwhile depends on how soon it is back. */
  @Test
  void outputThatTheWorkersDaemonHasMissedIsNoSuccess() throws IOException {
    try (ShellSession user = begin("worker", "cat; sleep 3; echo missed")) {
      swarm.daemon(WORKER).stop();
      swarm.daemon(WORKER).restart();
      assertThat(user.exit()).isEqualTo(125);
    }
    findFollower();
    hasRunOnce("worker");
  }

  private ShellSession begin(String file, String script) throws IOException {
    ShellSession user =
        new ShellSession(
            follower,
            folder,
            "exec skep run db -- sh -c 'echo ran | tee -a /data/%s; %s'".formatted(file, script));
    user.see("ran\n");
    return user;
  }

  private void hasRunOnce(String file) {
    awaitNoContainer();
    assertThat(ok("skep run db -- cat /data/" + file)).isEqualTo("ran\n");
  }

  private static void awaitNoContainer() {
    await().until(() -> swarm.host(WORKER).docker().ok("ps", "-aq").isEmpty());
  }

  private String ok(String script) {
    return ShellSession.run(follower, folder, script).orThrow();
  }
}
