package io.skep.multijvm;

import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Lan;
import io.skep.testbed.SkepDaemon;
import io.skep.testbed.csi.Feature;
import io.skep.testbed.csi.Rpc;
import io.skep.testbed.csi.TestDriver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster volume moves from a real Docker Swarm to Skep, where a stack then uses it. */
@EngineTest
@Tag("exhaustive")
final class VolumeMigrationTest {
  private static final int FIRST_MINOR_VERSION = 42;

  private static final String STACK =
      """
      services:
        app:
          image: busybox
          command: [sh, -c, "echo deployed >>/data/log; sleep 9999"]
          stop_signal: SIGKILL
          volumes: [{type: cluster, source: files, target: /data}]
          deploy: {update_config: {monitor: 200ms}}
      volumes:
        files: {driver: store, driver_opts: {tier: ssd}, x-cluster-spec: {}}
      """;

  @TempDir Path folder;

  @Test
  void aVolumeIsTakenOverWithItsData() throws IOException {
    try (TestDriver driver = TestDriver.start();
        Lan lan = Lan.start();
        EngineHost first = EngineHost.start("first", lan, "", 0)) {
      String api = first.docker().ok("version", "--format={{.Server.APIVersion}}");
      assumeTrue(
          Integer.parseInt(api.substring("1.".length())) >= FIRST_MINOR_VERSION,
          "cluster volumes need API 1.42");
      try (EngineHost second = EngineHost.start("second", lan, "", 0)) {
        driver.without(Feature.STAGE).acceptParameters("tier");
        driver.install(first, "store");
        driver.install(second, "store");
        useInSwarm(driver, first);
        SkepDaemon skep = SkepDaemon.start(second);
        skep.docker().ok("swarm", "init", "--advertise-addr", second.address());
        takeOver(driver, first, skep);
        runAndUndo(driver, skep);
        deploy(driver, skep);
        assertThat(driver.calls(Rpc.DELETE)).isEmpty();
      }
    }
  }

  private void useInSwarm(TestDriver driver, EngineHost host) throws IOException {
    DockerCli docker = host.docker();
    docker.ok("swarm", "init", "--advertise-addr", host.address());
    String key =
        docker.ok(
            "secret", "create", "key", Files.writeString(folder.resolve("key"), "hush").toString());
    docker.ok(
        "volume create -d store:latest --type=mount --required-bytes=1M -o tier=ssd --label=a=b --secret=token=%s data"
            .formatted(key)
            .split(" "));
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
        "hostname >>/data/log; sleep 9999");
    eventually(() -> assertThat(driver.volumes()).contains("data"));
    eventually(() -> assertThat(driver.folder("data").resolve("log")).hasContent("first"));
  }

  private void takeOver(TestDriver driver, EngineHost old, SkepDaemon skep) {
    String copy = "import-swarm --yes --from %s --secrets %s".formatted(old.engineUri(), folder);
    assertThat(skep.skep((copy + " --service db").split(" ")).orThrow())
        .containsPattern("wait +volume +data")
        .containsPattern("create +service +db");
    old.docker().ok("service", "rm", "db");
    eventually(
        () ->
            assertThat(skep.skep(copy.split(" ")).orThrow())
                .containsPattern("create +volume +data"));
    eventually(() -> assertThat(driver.folder("data").resolve("log")).hasContent("first\nsecond"));
    assertThat(driver.violations()).isEmpty();
    assertThat(skep.skep("export", "--compose").orThrow())
        .contains("x-cluster-spec", "mount_volume", "tier", "secret: \"key\"");
  }

  private static void runAndUndo(TestDriver driver, SkepDaemon skep) {
    assertThat(skep.skep("run", "db", "--", "true").err()).contains("scale db to 0");
    skep.docker().ok("service", "scale", "-d", "db=0");
    eventually(() -> assertThat(driver.attachedTo("data")).isEmpty());
    assertThat(skep.skep("run", "db", "--", "cat", "/data/log").orThrow())
        .contains("first\nsecond");
    skep.docker().ok("volume", "update", "--availability=pause", "data");
    String request =
        skep.skep("undo")
            .orThrow()
            .lines()
            .filter(line -> line.contains("pause"))
            .findFirst()
            .orElseThrow()
            .split(" ", 2)[0];
    skep.skep("undo", "--yes", request).orThrow();
    assertThat(skep.docker().ok("volume", "inspect", "data")).contains("\"active\"");
  }

  private void deploy(TestDriver driver, SkepDaemon skep) throws IOException {
    Path file = Files.writeString(folder.resolve("compose.yaml"), STACK.replace("tier", "tear"));
    String deploy = "deploy --resolve-image=never -c " + file + " shop";
    int calls = driver.calls(Rpc.CREATE).size();
    assertThat(skep.skep((deploy + " --dry-run").split(" ")).orThrow())
        .contains("create volume shop_files");
    assertThat(driver.calls(Rpc.CREATE)).hasSize(calls);
    assertThat(skep.skep(deploy.split(" ")).out())
        .contains("was rolled back", "tear", "Volume shop_files stays");
    skep.docker().ok("volume", "rm", "shop_files");
    Files.writeString(file, STACK);
    skep.skep(deploy.split(" ")).orThrow();
    assertThat(driver.folder("shop_files").resolve("log")).hasContent("deployed");
  }
}
