package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A half-dead worker stayed ready and swallowed half of each deployment, and no manager said why.
 */
@EngineTest
@Tag("multihost")
@Tag("exhaustive")
final class SickNodesTest {

  private static Swarm swarm;
  private static Member worker;

  @BeforeAll
  static void start() {
    swarm = Swarm.start(Member.Kind.SKEP, 1, 1);
    worker = swarm.member("w1");
    create("old --constraint node.role==worker");
  }

  @AfterAll
  static void stop() {
    swarm.close();
  }

  @BeforeEach
  void awaitRecovery() {
    Sickness.awaitWell(swarm, worker);
    awaitRunning("old", "w1");
  }

  @Test
  void aFullDiskGetsNoTasksAndStillStopsItsOwn() {
    create("hog --constraint node.role==worker");
    awaitRunning("hog", "w1");
    String old = task("old");

    try (var _ = Sickness.fillDisk(worker)) {
      create("web --replicas 4");
      docker("service rm hog");

      awaitRunning("web", "m1", "m1", "m1", "m1");
      Sickness.awaitNamed(swarm, worker, "disk full", "no space left", "Free space");
      await().until(() -> worker.host().docker().ok("ps", "-qf", "name=hog").isEmpty());
      Ran own = ((SkepMember) worker).daemon().skep("health");
      assertThat(own.exit()).isEqualTo(1);
      assertThat(own.out()).containsPattern("disk +There is no space left");
      assertThat(Sickness.skep(swarm, "doctor").out()).contains("disk full on w1");
      assertThat(Sickness.skep(swarm, "api", "GET", "/skep/v1/metrics").out())
          .contains("skep_node_conditions{type=\"DiskFull\"} 1.0");
      assertThat(Sickness.skep(swarm, "api", "GET", "/nodes/w1").out())
          .containsPattern("\"Type\" ?: ?\"DiskFull\"");
    }
    assertThat(task("old")).isEqualTo(old);
    docker("service rm web");
  }

  @ParameterizedTest
  @ValueSource(strings = {"full", "read-only"})
  void aDaemonStartsOnADiskThatItCannotWriteAndStopsTasks(String disk) {
    create("hog --constraint node.role==worker");
    awaitRunning("hog", "w1");
    worker.stop();

    try (var _ = disk.equals("full") ? Sickness.fillDisk(worker) : Sickness.freezeDisk(worker)) {
      worker.start();
      docker("service rm hog");

      await().until(() -> worker.host().docker().ok("ps", "-aqf", "name=hog").isEmpty());
      await().until(() -> docker("node inspect w1").contains("disk " + disk));
    }
  }

  @Test
  void aHungEngineLosesItsNewTasksAndKeepsThoseThatServe() {
    String old = task("old");

    try (var _ = Sickness.hangEngine(worker)) {
      create("api --replicas 4");

      awaitRunning("api", "m1", "m1", "m1", "m1");
      assertThat(docker("service ps --no-trunc api")).contains("engine unavailable on w1");
      Sickness.awaitNamed(swarm, worker, "engine unavailable", "systemctl restart docker");
      worker.stop();
      worker.start();
      await("longer than the graces of an engine and of a restart")
          .during(Duration.ofSeconds(75))
          .until(() -> task("old").equals(old));
    }
    awaitRecovery();
    assertThat(task("old")).isEqualTo(old);
    await().until(() -> worker.host().docker().ok("ps", "-qf", "name=api").isEmpty());
    docker("service rm api");
  }

  @Test
  void aDaemonThatStartsWithoutItsEngineSaysSo() {
    worker.stop();
    worker.host().stopEngine();
    try {
      worker.start();
      Sickness.awaitNamed(swarm, worker, "engine unavailable", "systemctl start docker");
    } finally {
      worker.host().startEngine();
    }
  }

  @Test
  void theDiskOfTheEngineRunsOutOfSpaceAndInodesAndFails() {
    worker.host().stopEngine();
    try {
      Ext4Disk disk = Ext4Disk.over(worker, worker.host().folder().resolve("docker"), 200, 5000);
      worker.host().startEngine();
      awaitRecovery();
      try (var _ = disk.fill()) {
        Sickness.awaitNamed(swarm, worker, "disk full"); // Until then, a task may still fit.
        assertAvoided("", "disk full", "Engine's directory", "Free space");
      }
      awaitRecovery();
      try (var _ = disk.useUpInodes()) {
        assertAvoided("", "disk full", "inodes", "Remove files");
      }
      awaitRecovery();
      disk.fail();
      assertAvoided("", "disk read-only", "Engine's directory", "dmesg");
    } finally {
      worker.powerOff();
      worker.powerOn();
    }
  }

  @Test
  void aNodeThatCannotApplyNetworksStillTakesTasksWithoutAny() throws IOException {
    String nft = worker.shell("readlink -f $(command -v nft)").orThrow().strip();
    Path broken = worker.host().folder().resolve("nft");
    Files.writeString(broken, "#!/bin/sh\necho 'Error: Operation not supported' >&2\nexit 1\n");
    worker.shell("chmod +x %s && mount --bind %<s %s".formatted(broken, nft)).orThrow();
    try {
      assertAvoided(" -p 8080:80", "networks unavailable", "not supported", "skep net check");
      create("plain --constraint node.role==worker");
      awaitRunning("plain", "w1");
      docker("service rm plain");
    } finally {
      worker.shell("umount -l " + nft).orThrow();
    }
  }

  @Test
  void aNodeThatLosesItsFixedAddressGetsNoTasks() {
    try (var _ = Sickness.changeAddress(worker)) {
      Sickness.awaitNamed(swarm, worker, "address changed"); // Until then, tasks start there.
      assertAvoided("", "address changed", "skep move");
    }
  }

  /** A new service runs on the manager alone, which says why. */
  private static void assertAvoided(String options, String... words) {
    create("new --replicas 4" + options);
    try {
      awaitRunning("new", "m1", "m1", "m1", "m1");
      Sickness.awaitNamed(swarm, worker, words);
    } finally {
      docker("service rm new");
    }
  }

  @Test
  void aCopyOfAWorkerIsRefusedAndLeavesAsAdvised() {
    String old = task("old");
    Member copy = Sickness.clone(swarm, worker);

    Sickness.adviceForCopy(swarm, worker, copy);
    worker.stop();
    worker.start();
    swarm.docker(copy).ok(Sickness.adviceForCopy(swarm, worker, copy));

    awaitRecovery();
    swarm.discard("c1");

    assertThat(task("old")).isEqualTo(old);
    assertThat(docker("node inspect -f {{.Status.Addr}} w1")).isEqualTo(worker.host().address());
    assertThat(Sickness.skep(swarm, "log").out()).doesNotContainPattern("\\bc1\\b");
  }

  private static String docker(String words) {
    return swarm.docker(swarm.member("m1")).ok(words.split(" "));
  }

  private static void create(String words) {
    docker(
        "service create -d --no-resolve-image --stop-signal KILL --name "
            + words
            + " busybox sleep 1d");
  }

  private static String task(String service) {
    return docker("service ps -q -f desired-state=running " + service);
  }

  private static void awaitRunning(String service, String... nodes) {
    String list = "service ps -f desired-state=running --format {{.Node}}:{{.CurrentState}} ";
    await()
        .untilAsserted(
            () ->
                assertThat(
                        docker(list + service)
                            .lines()
                            .map(line -> line.replaceAll(":Running.*", "")))
                    .containsExactlyInAnyOrder(nodes));
  }
}
