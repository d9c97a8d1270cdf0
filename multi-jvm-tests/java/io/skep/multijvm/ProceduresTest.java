package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.Advice;
import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The procedures of {@code docs/backup.md}, command by command: who follows them is in trouble
 * already. That of the upgrade is in {@link FollowersTest}.
 */
@EngineTest
@Tag("exhaustive")
final class ProceduresTest {

  private static EngineHost machine;
  private static final List<SkepDaemon> DAEMONS = new ArrayList<>();

  private static void threeManagers() {
    for (int i = 0; i < 3; i++) {
      DAEMONS.add(SkepDaemon.start(machine));
    }
    docker(0).ok("swarm", "init", "--advertise-addr", at(0), "--listen-addr", at(0));
    join(1, 0);
    join(2, 0);
    awaitManagers(0, "Leader", "Reachable", "Reachable");
  }

  @AfterAll
  static void stop() {
    DAEMONS.forEach(SkepDaemon::close);
  }

  private static String at(int daemon) {
    return "127.0.0.1:" + (2377 + 10 * daemon);
  }

  private static DockerCli docker(int daemon) {
    return DAEMONS.get(daemon).docker();
  }

  private static void join(int daemon, int through) {
    String own = at(daemon);
    docker(daemon)
        .join(
            docker(through), "manager", "--listen-addr", own, "--advertise-addr", own, at(through));
  }

  private static void awaitManagers(int asked, String... status) {
    await()
        .ignoreExceptions()
        .untilAsserted(
            () ->
                assertThat(docker(asked).lines("node", "ls", "--format", "{{.ManagerStatus}}"))
                    .containsExactlyInAnyOrder(status));
  }

  private static String node(int daemon) {
    return docker(daemon).ok("info", "-f", "{{.Swarm.NodeID}}");
  }

  private static void awaitDown(int asked, String node) {
    await()
        .ignoreExceptions()
        .until(
            () -> docker(asked).ok("node", "inspect", "-f", "{{.Status.State}}", node),
            "down"::equals);
  }

  private static void awaitWell(int daemon) {
    Api api = new Api(DAEMONS.get(daemon).uri());
    await().ignoreExceptions().until(() -> api.get("/skep/v1/health").isOk());
  }

  /** Its host is gone for good, and another takes its address. */
  private static void replace(int lost) {
    DAEMONS.get(lost).kill9();
    DAEMONS.set(lost, SkepDaemon.start(machine));
  }

  private static void copy(String from, String to) {
    Ran.of(List.of("sh", "-c", "rm -rf " + to + " && cp -a " + from + " " + to)).orThrow();
  }

  @Test
  void aLostManagerIsReplacedAndASwarmComesBackFromACopy(EngineHost host) {
    machine = host;
    threeManagers();
    String lost = node(2);
    replace(2);
    awaitDown(0, lost);
    String checked = DAEMONS.get(0).skep("net", "check").out();
    for (String command : Advice.command(checked, "docker node demote " + lost).split(" && ")) {
      docker(0).ok(Advice.arguments(command, "docker"));
    }
    join(2, 0);
    awaitManagers(0, "Leader", "Reachable", "Reachable");
    awaitWell(2);

    docker(1).ok("config", "create", "before", "/etc/hostname");
    SkepDaemon copied = DAEMONS.get(1);
    String data = copied.dataFolder().toString();
    copied.stop();
    copy(data, data + ".copy");
    copied.restart();
    awaitManagers(1, "Leader", "Reachable", "Reachable");
    docker(0).ok("config", "create", "after", "/etc/hostname");

    String first = node(0);
    String third = node(2);
    copied.kill9();
    replace(0);
    replace(2);
    copy(data + ".copy", data);
    copied.restart();
    docker(1).ok("swarm", "init", "--force-new-cluster", "--advertise-addr", at(1));
    awaitWell(1);
    assertThat(docker(1).lines("config", "ls", "--format", "{{.Name}}")).containsExactly("before");

    for (String old : List.of(first, third)) {
      awaitDown(1, old);
      docker(1).ok("node", "rm", "--force", old);
    }
    join(0, 1);
    join(2, 1);
    awaitManagers(2, "Leader", "Reachable", "Reachable");
    docker(2).ok("config", "create", "again", "/etc/hostname");
    // None of this needs a person: promotions and clean stops used to log errors with their stacks.
    assertThat(DAEMONS)
        .allSatisfy(daemon -> assertThat(daemon.log().lines()).noneMatch(ProceduresTest::isError));
  }

  private static boolean isError(String line) {
    return line.contains(" ERROR ");
  }
}
