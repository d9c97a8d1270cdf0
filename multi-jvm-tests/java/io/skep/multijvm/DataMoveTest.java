package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.testbed.EngineTest;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A volume moves between two workers while its task writes, and they fail in mid-copy. */
@EngineTest
@Tag("exhaustive")
final class DataMoveTest {
  /** Numbers its rows from what the volume has, and prints each once it is written. */
  private static final String WRITER =
      """
      trap 'exit 0' TERM
      [ -e /d/big ] || head -c 60000000 /dev/urandom >/d/big
      touch /d/rows; n=$(wc -l </d/rows)
      while :; do n=$((n + 1)); echo $n >>/d/rows; echo $n; sleep 0.1; done
      """;

  private static Swarm swarm;
  private int from;
  private int to;
  private String hash;

  @BeforeAll
  static void start() {
    swarm = Swarm.start("carry", 3);
    swarm
        .docker(0)
        .ok(
            "service",
            "create",
            "-q",
            "--no-resolve-image",
            "--name=db",
            "--constraint=node.role==worker",
            "--mount=src=data,dst=/d",
            "busybox",
            "sh",
            "-c",
            WRITER);
  }

  @AfterAll
  static void stop() {
    swarm.close();
  }

  @BeforeEach
  void find() {
    await()
        .until(
            () ->
                swarm
                    .docker(0)
                    .lines("node", "ls", "--format={{.Status}}")
                    .equals(List.of("Ready", "Ready", "Ready")));
    swarm.docker(0).ok("node", "update", "--availability=active", "carry1");
    swarm.docker(0).ok("node", "update", "--availability=active", "carry2");
    from =
        await()
            .until(() -> running(1).isEmpty() ? running(2).isEmpty() ? 0 : 2 : 1, host -> host > 0);
    to = 3 - from;
    await().until(() -> !inTask(from, "cat /d/rows; true").isBlank());
    hash = inTask(from, "sha256sum /d/big");
  }

  private static String running(int host) {
    return swarm.host(host).docker().ok("ps", "-q", "--filter=name=db.1").strip();
  }

  private static String inTask(int host, String script) {
    return swarm.host(host).docker().ok("exec", running(host), "sh", "-c", script);
  }

  private static JsonNode move() {
    return LocalDaemon.json(swarm.daemon(0).skep("api", "GET", "/skep/v1/moves/db").orThrow());
  }

  /** The copy would take a minute at first, so that a slow machine also sees it under way. */
  private void drainUntilMidCopy() {
    limitSender("8mbit");
    swarm.daemon(0).skep("drain", "--move-data", "--yes", "--detach", "carry" + from).orThrow();
    await().until(() -> move().at("/progress/bytes").asLong() > 5_000_000);
    limitSender("40mbit");
  }

  private void limitSender(String rate) {
    swarm
        .run(from, "tc qdisc replace dev eth0 root tbf rate " + rate + " burst 64kb latency 400ms")
        .orThrow();
  }

  private void hasMovedWhole(String container) {
    swarm.daemon(0).skep("data", "watch", "db").orThrow();
    long written =
        Long.parseLong(swarm.host(from).docker().ok("logs", "--tail=1", container).strip());
    List<Long> rows = inTask(to, "cat /d/rows").lines().map(Long::valueOf).toList();
    assertThat(rows).hasSizeGreaterThanOrEqualTo((int) written);
    assertThat(rows).isEqualTo(LongStream.rangeClosed(1, rows.size()).boxed().toList());
    assertThat(inTask(to, "sha256sum /d/big")).isEqualTo(hash);
    String copy = move().at("/parts/0/oldCopies/0").asText();
    assertThat(
            swarm
                .host(from)
                .docker()
                .ok(
                    "run",
                    "--rm",
                    "-v",
                    copy + ":/old",
                    "-v",
                    "data:/d",
                    "busybox",
                    "sh",
                    "-c",
                    "ls -A /d; tail -1 /old/rows"))
        .isEqualTo(String.valueOf(written));
  }

  @ParameterizedTest
  @ValueSource(strings = {"sender", "receiver", "manager"})
  void itGoesOnAfterADaemonIsKilled(String which) {
    String container = running(from);
    drainUntilMidCopy();
    SkepDaemon killed =
        swarm.daemon(which.equals("manager") ? 0 : which.equals("sender") ? from : to);

    killed.kill9();
    killed.restart();

    // A node that is down for long enough ends the move; the same command then begins it again.
    if (swarm.daemon(0).skep("data", "watch", "db").exit() != 0) {
      assertThat(move().path("problem").asText()).endsWith("is down");
      await().until(() -> move().path("phase").asText().equals("failed"));
      find();
      container = running(from);
      drainUntilMidCopy();
    }
    hasMovedWhole(container);
  }

  /** A backup script on the old host, or on a manager, made an empty archive and exited with 0. */
  @Test
  void aScriptGetsNoEmptyVolumeInPlaceOfOneThatIsElsewhere() {
    swarm.daemon(0).skep("data", "move", "--yes", "db").orThrow();
    assertThat(swarm.docker(0).run("run --rm -v data:/d:ro busybox ls /d".split(" ")).err())
        .contains("volume data of db is on carry" + to);
    assertThat(swarm.docker(0).run("run --rm -v data:/d busybox ls /d".split(" ")).err())
        .contains("WARNING: volume data of db is on carry" + to);
    await()
        .untilAsserted(
            () ->
                assertThat(
                        swarm
                            .docker(from)
                            .run("run --rm -v data:/d busybox ls /d".split(" "))
                            .err())
                    .contains("volume data has moved to carry" + to));
    assertThat(swarm.docker(to).ok("run --rm -v data:/d:ro busybox ls /d".split(" ")))
        .contains("rows");
  }

  @Test
  void aStoppedServiceIsNeitherLeftWithoutItsDataNorStartedSo() {
    SkepDaemon manager = swarm.daemon(0);
    String container = running(from);
    manager.skep("stop", "db").orThrow();
    assertThat(manager.skep("drain", "carry" + from).err())
        .contains("tasks of db would start without their data");

    swarm.docker(0).ok("node", "update", "--availability=drain", "carry" + from);
    Ran refused = manager.skep("start", "db");
    assertThat(refused.exit()).isOne();
    assertThat(refused.out() + refused.err())
        .contains(
            "volume data is on carry" + from,
            "skep data move db.1",
            "--label-rm io.skep.stopped db");

    manager.skep("data", "move", "--yes", "db.1").orThrow();
    swarm.docker(0).ok("service", "update", "-d", "--label-rm", "io.skep.stopped", "db");
    await().until(() -> !running(to).isEmpty());
    hasMovedWhole(container);
  }

  @Test
  void theTaskRunsOnIfTheNewHostLosesItsPower() {
    String container = running(from);
    drainUntilMidCopy();

    swarm.host(to).powerOff();
    Ran watched = swarm.daemon(0).skep("data", "watch", "db");
    swarm.host(to).powerOn();
    swarm.daemon(to).restart();

    assertThat(watched.err()).contains("are still on carry" + from, "was not drained");
    assertThat(running(from)).isEqualTo(container);
    await().until(() -> move().path("phase").asText().equals("failed"));
    assertThat(swarm.host(to).docker().ok("volume", "ls", "-q")).doesNotContain("skep-incoming");
  }
}
