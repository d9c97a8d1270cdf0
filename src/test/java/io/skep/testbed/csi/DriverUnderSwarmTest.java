package io.skep.testbed.csi;

import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Lan;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Docker's own swarm mode uses the driver, which checks its wire format against another client. */
@EngineTest
@Tag("exhaustive")
final class DriverUnderSwarmTest {

  private static final int FIRST_MINOR_VERSION = 42;

  @Test
  void aVolumeFollowsItsService() {
    try (TestDriver driver = TestDriver.start();
        Lan lan = Lan.start();
        EngineHost manager = EngineHost.start("manager", lan, "", 0)) {
      String api = manager.docker().ok("version", "--format={{.Server.APIVersion}}");
      assumeTrue(
          Integer.parseInt(api.substring("1.".length())) >= FIRST_MINOR_VERSION,
          "cluster volumes need API 1.42");
      try (EngineHost worker = EngineHost.start("worker", lan, "", 0)) {
        // Swarm never unstages, so the driver would refuse every detachment.
        driver.without(Feature.STAGE);
        driver.acceptParameters("tier");
        formSwarm(driver, manager, worker);
        createUseMoveAndRemove(driver, manager.docker());
      }
    }
  }

  private static void formSwarm(TestDriver driver, EngineHost manager, EngineHost worker) {
    driver.install(manager, "store");
    driver.install(worker, "store");
    manager.docker().ok("swarm", "init", "--advertise-addr", manager.address());
    worker.docker().join(manager.docker(), "worker", manager.address());
    eventually(
        () ->
            assertThat(manager.docker().ok("node", "inspect", "worker"))
                .contains(TestDriver.nodeId("worker")));
  }

  private static void createUseMoveAndRemove(TestDriver driver, DockerCli docker) {
    run(docker, "volume create -d store:latest --type=mount --required-bytes=1M -o tier=ssd data");
    eventually(() -> assertThat(run(docker, "volume ls --cluster")).contains("created"));
    Call creation = driver.calls(Rpc.CREATE).getFirst();
    assertThat(creation.requiredBytes()).isEqualTo(1 << 20);
    assertThat(creation.parameters()).isEqualTo(Map.of("tier", "ssd"));

    run(docker, "node update --availability=pause manager");
    docker.ok(
        "service",
        "create",
        "-d",
        "--name=db",
        "--hostname={{.Node.Hostname}}",
        "--stop-grace-period=1s",
        "--mount=type=cluster,src=data,dst=/data",
        "busybox",
        "sh",
        "-c",
        "hostname >>/data/hosts; sleep 9999");
    eventually(() -> assertThat(driver.folder("data").resolve("hosts")).hasContent("worker"));

    run(docker, "node update --availability=active manager");
    run(docker, "node update --availability=drain worker");
    eventually(
        () -> assertThat(driver.folder("data").resolve("hosts")).hasContent("worker\nmanager"));
    assertThat(driver.attachedTo("data")).containsExactly("manager");

    run(docker, "service rm db");
    eventually(() -> run(docker, "volume rm data"));
    eventually(() -> assertThat(driver.volumes()).isEmpty());
    // Swarm attaches to the next node without waiting until the volume has left the last.
    assertThat(driver.violations())
        .allMatch("ATTACH data manager: already attached to worker"::equals);
  }

  private static String run(DockerCli docker, String command) {
    return docker.ok(command.split(" "));
  }
}
