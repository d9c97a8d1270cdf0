package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Services use the plugins that were installed on an engine, from the time that these are enabled.
 */
@EngineTest
@Tag("exhaustive")
final class PluginsTest {
  private static final String VOLUME = "--mount=src=logs,dst=/logs,volume-driver=store";
  private static final String LOG = "--log-driver=store";

  @Test
  void servicesRunWithAPluginWhileItIsEnabled(@TempDir Path folder) {
    Ran.of(List.of("sh", "src/test/resources/plugin/make.sh", folder.toString())).orThrow();
    try (Swarm swarm = Swarm.start("plugin", 1)) {
      DockerCli docker = swarm.docker(0);
      docker.ok("plugin", "create", "store", folder.toString());
      create(docker, "writer", LOG, "echo written");
      create(
          docker,
          "reader",
          VOLUME,
          "until grep -q written /logs/all; do sleep 1; done; echo found");
      awaitOutput(docker, "service ps --no-trunc writer", "missing plugin");
      awaitOutput(docker, "service ps --no-trunc reader", "missing plugin");

      docker.ok("plugin", "enable", "store");
      awaitOutput(docker, "service logs reader", "found");

      docker.ok("plugin", "disable", "--force", "store");
      await().until(() -> !docker.ok("node", "inspect", "self").contains("store:latest"));
      create(docker, "late", VOLUME, "true");
      awaitOutput(docker, "service ps --no-trunc late", "missing plugin");
    }
  }

  private static void create(DockerCli docker, String name, String option, String script) {
    docker.ok(
        "service",
        "create",
        "-d",
        "--name",
        name,
        option,
        "busybox",
        "sh",
        "-c",
        script + "; sleep 9999");
  }

  private static void awaitOutput(DockerCli docker, String command, String expected) {
    await().untilAsserted(() -> assertThat(docker.ok(command.split(" "))).contains(expected));
  }
}
