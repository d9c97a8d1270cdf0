package io.skep.multijvm;

import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.EngineTest;
import io.skep.testbed.RealTimeouts;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One of four managers is demoted, and something else happens before that has finished. */
@EngineTest
@Tag("exhaustive")
@RealTimeouts
final class DemotionTest {
  private static Swarm swarm;

  @BeforeAll
  static void start() {
    swarm = Swarm.start(Member.Kind.SKEP, 4, 0);
  }

  @AfterAll
  static void stop() {
    swarm.close();
  }

  private static void awaitFourManagers() {
    eventually(
        () ->
            assertThat(
                    swarm
                        .docker(swarm.leader())
                        .lines("node", "ls", "--format", "{{.ManagerStatus}}"))
                .containsExactlyInAnyOrder("Leader", "Reachable", "Reachable", "Reachable"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10, 20, 40})
  void theLeaderIsKilled(int afterMillis) throws InterruptedException {
    Member leader = swarm.leader();
    Member demoted = swarm.followers().getFirst();
    ProcessHandle daemon = leader.process().orElseThrow();
    swarm.docker(leader).ok("node", "demote", demoted.name());
    Thread.sleep(afterMillis);
    daemon.destroyForcibly();
    leader.kill();
    NetworkRound.await(
        "a worker",
        () -> !swarm.api(demoted).get("/info").ok().at("/Swarm/ControlAvailable").asBoolean(true));
    leader.start();
    swarm.docker(swarm.leader()).ok("node", "promote", demoted.name());
    awaitFourManagers();
  }

  @Test
  void theNodeLeavesWithoutItsEngineAndJoinsAgain() {
    Member sick = swarm.followers().getFirst();
    var docker = swarm.docker(swarm.leader());
    docker.ok(
        "service create -q --name web --mode global -p 80:80 --init busybox sleep 9999".split(" "));
    docker.ok("node", "demote", sick.name());
    sick.host().stopEngine();
    assertThat(swarm.docker(sick).run("swarm", "leave").err()).contains("has left the swarm");
    NetworkRound.await(
        "the node's removal", () -> docker.run("node", "rm", sick.name()).exit() == 0);
    assertThat(swarm.docker(sick).run("swarm", "init").err()).contains("not finished leaving");
    docker.ok("service", "rm", "web");
    sick.host().startEngine();
    swarm.join(sick.name(), "manager", swarm.leader());
    awaitFourManagers();
    assertThat(sick.host().docker().ok("ps", "-aq")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theNodeLeaves(boolean leads) {
    Member demoted = leads ? swarm.leader() : swarm.followers().getFirst();
    swarm.docker(swarm.leader()).ok("node", "demote", demoted.name());
    swarm.docker(demoted).ok("swarm", "leave");
    NetworkRound.await(
        "the node's removal",
        () -> swarm.docker(swarm.leader()).run("node", "rm", demoted.name()).exit() == 0);
    swarm.join(demoted.name(), "manager", swarm.leader());
    awaitFourManagers();
  }
}
