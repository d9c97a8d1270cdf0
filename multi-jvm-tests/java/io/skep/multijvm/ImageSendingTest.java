package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A build of the manager reaches the workers, whenever a task needs it there. */
@EngineTest
@Tag("exhaustive")
final class ImageSendingTest {
  private static final String STACK =
      """
      services:
        web:
          image: shop
          deploy:
            placement: {constraints: [node.role == worker], max_replicas_per_node: 1}
            update_config: {monitor: 1ms}
            rollback_config: {monitor: 1ms}
      """;

  private static void release(Swarm swarm, String version) throws IOException {
    DockerCli engine = swarm.host(0).docker();
    engine.ok(
        "run",
        "--name=step",
        "--network=none",
        "--stop-signal=KILL",
        "busybox",
        "sh",
        "-c",
        "echo " + version + " >/v");
    engine.ok("commit", "-c", "CMD [\"sleep\", \"999\"]", "step", "shop");
    engine.ok("rm", "step");
    Path file = Files.writeString(swarm.host(0).folder().resolve("stack.yaml"), STACK);
    assertThat(swarm.daemon(0).skep("deploy", "-c", file.toString(), "shop").orThrow())
        .contains("on its nodes");
  }

  private static List<String> versions(Swarm swarm) {
    return swarm.hosts().stream()
        .map(EngineHost::docker)
        .flatMap(
            engine ->
                engine.lines("ps", "-q", "-f", "name=shop_web").stream()
                    .map(id -> engine.run("exec", id, "cat", "/v").out().strip()))
        .toList();
  }

  private static List<String> builds(EngineHost host) {
    return host.docker().lines("images", "--format", "{{.Repository}}:{{.Tag}}", "shop:*-skep-*");
  }

  @Test
  void tasksGetTheirBuildAndStayIfItIsGone() throws IOException {
    try (Swarm swarm = Swarm.start("sending", 3)) {
      release(swarm, "one");
      assertThat(versions(swarm)).containsExactly("one");
      assertThat(swarm.hosts()).filteredOn(host -> !builds(host).isEmpty()).hasSize(2);
      String first = builds(swarm.host(0)).getFirst();
      release(swarm, "two");

      swarm.host(0).docker().ok("rmi", first);
      swarm.docker(0).ok("service", "rollback", "-d", "shop_web");
      await().until(() -> versions(swarm).equals(List.of("one")));
      swarm.docker(0).ok("service", "scale", "-d", "shop_web=2");
      await().until(() -> versions(swarm).equals(List.of("one", "one")));
      assertThat(swarm.daemon(0).skep("log", "--object", first).orThrow()).contains("received");

      String gone = "shop:latest-skep-000000000000@sha256:" + "0".repeat(64);
      swarm
          .docker(0)
          .ok("service", "update", "-d", "--no-resolve-image", "--image", gone, "shop_web");
      await()
          .until(
              () ->
                  swarm
                      .docker(0)
                      .ok("service", "inspect", "shop_web")
                      .contains("update paused due to a missing image"));
      assertThat(versions(swarm)).containsExactly("one", "one");
    }
  }
}
