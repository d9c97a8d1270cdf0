package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineTest;
import io.skep.testbed.RealTimeouts;
import io.skep.testbed.Standstill;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What outages do to the containers, connections and data of three managers and a worker. */
@EngineTest
@Tag("multihost")
@Tag("exhaustive")
@RealTimeouts
final class OutageTest {
  private static Swarm swarm;
  private static Member worker;

  @BeforeAll
  static void start() {
    swarm = Swarm.start(Member.Kind.SKEP, 3, 1);
    worker = swarm.member("w1");
    docker("network create -d overlay back");
    create(
        "web --mode global --network back --hostname {{.Node.Hostname}} busybox httpd -f -h /etc");
    create("db --constraint node.role==worker --mount src=data,dst=/data busybox sleep 1d");
    awaitOn("db", "w1");
    docker("service update -d --constraint-rm node.role==worker db");
    in(worker, "db", "echo kept >/data/row");
  }

  @AfterAll
  static void stop() {
    swarm.close();
  }

  @BeforeEach
  void heal() {
    swarm.heal();
    new Failover(swarm).awaitAllWell();
    awaitAnswers("m1", "m2", "m3", "w1");
  }

  @Test
  void theTasksOfASilentNodeGetNoConnectionsUntilItIsBack() {
    List<String> before = containers();
    docker("swarm update --dispatcher-heartbeat 2m");
    try {
      swarm.lan().isolate("w1");
      awaitAnswers("m1", "m2", "m3");
      assertThat(docker("node inspect -f {{.Status.State}} w1")).isEqualTo("unknown");
      heal();
    } finally {
      docker("swarm update --dispatcher-heartbeat 5s");
    }
    assertThat(containers()).isEqualTo(before);
  }

  /** {@code SickNodeCasesTest} has the other lengths. */
  @ParameterizedTest
  @CsvSource({
    "worker, cut, 10",
    "worker, link, 10",
    "worker, pause, 10",
    "follower, cut, 10",
    "leader, cut, 10",
    "leader, link, 10",
    "leader, pause, 10",
    "worker, link, 4",
    "leader, cut, 4",
    "leader, pause, 1"
  })
  void noShortOutageReplacesAContainer(String who, String how, int seconds) {
    List<String> before = containers();
    Member member =
        switch (who) {
          case "leader" -> swarm.leader();
          case "follower" -> swarm.followers().getFirst();
          default -> worker;
        };
    ProcessHandle engine = member.host().engineProcess().orElseThrow();
    switch (how) {
      case "cut" -> swarm.lan().isolate(member.name());
      case "link" -> member.shell("ip link set eth0 down").orThrow();
      default -> {
        Standstill.begin(engine);
        member.suspend();
      }
    }
    member.shell("sleep " + seconds + "; ip link set eth0 up").orThrow();
    Standstill.end(engine);
    heal();
    assertThat(containers()).as("%s of the %s for %d s", how, who, seconds).isEqualTo(before);
  }

  @Test
  void aDatabaseWaitsForItsHostToRebootAndAServiceWithoutLocalDataDoesNot() {
    worker.host().docker().ok("volume create -o type=tmpfs -o device=tmpfs made".split(" "));
    create("free --constraint node.role==worker --mount src=made,dst=/data busybox sleep 1d");
    awaitOn("free", "w1");
    docker("service update -d --constraint-rm node.role==worker free");

    worker.powerOff();
    await()
        .untilAsserted(
            () ->
                assertThat(docker("service ps --no-trunc db"))
                    .contains("waiting for w1 (down), which has volume data"));
    awaitOn("free", "m.");
    worker.powerOn();
    awaitOn("db", "w1");
    assertThat(in(worker, "db", "cat /data/row")).isEqualTo("kept");
    assertThat(swarm.managers())
        .allSatisfy(
            each ->
                assertThat(each.host().docker().lines("volume", "ls", "-q"))
                    .doesNotContain("data"));
  }

  private static String docker(String words) {
    return swarm.docker(swarm.member("m1")).ok(words.split(" "));
  }

  private static void create(String words) {
    docker("service create -d --no-resolve-image --stop-grace-period 1s --name " + words);
  }

  private static String in(Member member, String service, String script) {
    DockerCli engine = member.host().docker();
    return engine.ok("exec", engine.ok("ps", "-qf", "name=^" + service), "sh", "-c", script);
  }

  private static void awaitOn(String service, String node) {
    await()
        .untilAsserted(
            () ->
                assertThat(
                        docker(
                            "service ps -f desired-state=running --format {{.Node}}:{{.CurrentState}} "
                                + service))
                    .matches(node + ":Running.*"));
  }

  /** Waits until the virtual IP and the name of the tasks lead to exactly these nodes. */
  private static void awaitAnswers(String... nodes) {
    Member client = swarm.member("m1");
    String calls = "for i in $(seq 24); do timeout 1 wget -qO- http://web/hostname || exit; done";
    await()
        .untilAsserted(
            () -> {
              assertThat(in(client, "web", "nslookup -type=a tasks.web.").lines())
                  .filteredOn(line -> line.startsWith("Name:"))
                  .hasSameSizeAs(nodes);
              assertThat(in(client, "web", calls).lines()).containsOnly(nodes);
            });
  }

  private static List<String> containers() {
    return swarm.members().stream().map(each -> each.host().docker().ok("ps", "-q")).toList();
  }
}
