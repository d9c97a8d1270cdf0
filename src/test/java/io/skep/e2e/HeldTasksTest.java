package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.skep.cli.Main;
import io.skep.daemon.DaemonMain;
import io.skep.testbed.Advice;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import io.skep.testbed.ServedImages;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** On a real engine, a slot has one writer, and a task that is held up says why. */
@EngineTest
@Tag("exhaustive")
final class HeldTasksTest {
  private static final String CREATE =
      "service create -d --no-resolve-image --stop-grace-period 2s --name ";
  private static final String DB = "db --mount source=data,target=/data";

  @Test
  void aRestoreOnTheSameHostStopsTheOldContainersFirst(EngineHost host) throws IOException {
    Path folder = Files.createTempDirectory(host.folder(), "restore");
    try (SkepDaemon lost = SkepDaemon.start(host);
        SkepDaemon restored = SkepDaemon.prepared(host, folder.resolve("data"))) {
      docker(lost, "swarm init --advertise-addr 127.0.0.1");
      create(lost, DB);
      create(lost, "edge --mode global --publish mode=host,published=8089,target=80");
      Files.writeString(folder.resolve("key"), skep(lost, "backup " + folder + "/backup"));
      create(lost, "later");
      List<String> old = awaitContainers(host, 3);
      String oldDb = container(host, "db");
      lost.kill9();

      String restore =
          "restore %1$s/backup --key-file %1$s/key --to %1$s/data --advertise-addr 127.0.0.1 --take-over"
              .formatted(folder);
      assertThat(LocalDaemon.run(DaemonMain.commandLine(), restore.split(" ")).orThrow())
          .contains("the daemon stops them");
      restored.restart();

      await()
          .untilAsserted(
              () ->
                  assertThat(host.docker().lines("ps", "-q"))
                      .hasSize(2)
                      .doesNotContainAnyElementsOf(old));
      assertThat(Instant.parse(inspect(host, container(host, "db"), ".State.StartedAt")))
          .isAfter(Instant.parse(inspect(host, oldDb, ".State.FinishedAt")));
      assertThat(docker(restored, "service ps --no-trunc edge")).doesNotContain("allocated");
    }
  }

  @Test
  void aContainerThatCannotBeKilledIsNamedAndKeepsItsVolume(EngineHost host) throws IOException {
    try (SkepDaemon daemon = SkepDaemon.start(host)) {
      docker(daemon, "swarm init --advertise-addr 127.0.0.1");
      create(daemon, DB);
      awaitContainers(host, 1);
      String old = container(host, "db");
      try (Frozen _ = new Frozen(host, inspect(host, old, ".State.Pid"))) {
        docker(daemon, "service update -d --force db");
        create(daemon, "slow --health-cmd true --health-interval 10m");
        create(daemon, "again --restart-delay 1h --entrypoint false");
        awaitText(() -> ps(daemon, "slow"), "waiting for the health check to pass");
        awaitText(() -> ps(daemon, "again"), "waiting for the restart delay");
        awaitText(() -> ps(daemon, "db"), "waiting for the container to stop", "previous task");
        awaitText(() -> ps(daemon, "db"), "both would write to volume data", "exit event");
        assertThat(skep(daemon, "why db"))
            .contains("volume data", "has not stopped", "exit event", "Next: dmesg");
        assertThat(container(host, "db")).isEqualTo(old);
      }
      awaitText(() -> docker(daemon, "service inspect db"), "update completed");
      assertThat(container(host, "db")).isNotEqualTo(old);
    }
  }

  @Test
  void aRefusedLoginIsNamedAndTheAdviceMendsIt(EngineHost host) throws IOException {
    try (SkepDaemon daemon = SkepDaemon.start(host);
        ServedImages images = new ServedImages(host)) {
      String client = "--config " + Files.createTempDirectory(host.folder(), "client") + " ";
      docker(daemon, "swarm init --advertise-addr 127.0.0.1");
      images.push(1, "1");
      docker(daemon, client + "login -u ci -p old " + images.requireLogin("ci", "old"));
      docker(daemon, client + CREATE + "app --with-registry-auth --replicas 0 " + images.name("1"));
      String registry = images.requireLogin("ci", "new");

      docker(daemon, "service scale -d app=1");

      awaitText(() -> ps(daemon, "app"), "the pull failed: unauthorized");
      // While the next task has not failed yet, the answer has no advice.
      String why = awaitText(() -> skep(daemon, "why app"), "unauthorized", "docker login");
      assertThat(why).doesNotContain("rollback");
      docker(daemon, client + "login -u ci -p new " + registry);
      docker(daemon, client + Advice.command(why, "service update --with-registry-auth"));
      awaitText(() -> docker(daemon, "service ls"), "1/1");
    }
  }

  /** Keeps a process from ending, as a mount that hangs would. Needs the freezer of cgroup v1. */
  private record Frozen(EngineHost host, String pid) implements AutoCloseable {
    private static final String FREEZER = "/sys/fs/cgroup/freezer";

    Frozen {
      assumeThat(Path.of(FREEZER)).exists();
      shell(host, "mkdir $G && echo " + pid + " >$G/cgroup.procs && echo FROZEN >$G/freezer.state");
    }

    @Override
    public void close() {
      shell(
          host,
          "echo THAWED >$G/freezer.state; for p in $(cat $G/cgroup.procs); do kill -9 $p; done;"
              + " until rmdir $G; do sleep 0.2; done");
    }

    private static void shell(EngineHost host, String script) {
      String group = "G=" + FREEZER + "/" + host.folder().getFileName() + "-frozen; ";
      Ran.of(host.inside(List.of("sh", "-c", group + script))).orThrow();
    }
  }

  private static void create(SkepDaemon daemon, String options) {
    docker(daemon, CREATE + options + " busybox sleep 9999");
  }

  private static String ps(SkepDaemon daemon, String service) {
    return docker(daemon, "service ps --no-trunc " + service);
  }

  private static String docker(SkepDaemon daemon, String words) {
    return daemon.docker().ok(words.split(" "));
  }

  private static String skep(SkepDaemon daemon, String words) {
    return LocalDaemon.run(Main.commandLine(), (words + " --host " + daemon.uri()).split(" "))
        .orThrow();
  }

  private static String awaitText(Supplier<String> text, String... parts) {
    AtomicReference<String> last = new AtomicReference<>();
    await().untilAsserted(() -> assertThat(last.updateAndGet(_ -> text.get())).contains(parts));
    return last.get();
  }

  private static List<String> awaitContainers(EngineHost host, int count) {
    return await().until(() -> host.docker().lines("ps", "-q"), all -> all.size() == count);
  }

  /** Returns the only running container of a service. */
  private static String container(EngineHost host, String service) {
    List<String> found = host.docker().lines("ps", "-q", "--filter", "name=^" + service + ".");
    assertThat(found).hasSize(1);
    return found.getFirst();
  }

  private static String inspect(EngineHost host, String container, String field) {
    return host.docker().ok("inspect", "-f", "{{" + field + "}}", container).strip();
  }
}
