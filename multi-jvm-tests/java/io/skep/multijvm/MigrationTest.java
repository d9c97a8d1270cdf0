package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code docs/migrating.md}: a stack moves from a real Docker Swarm to Skep, and back. */
@EngineTest
@Tag("exhaustive")
final class MigrationTest {

  @Test
  void aStackMovesHostByHostAndComesBackTheSame(@TempDir Path folder) throws IOException {
    try (Lan lan = Lan.start();
        EngineHost first = EngineHost.start("first", lan, "", 0);
        EngineHost second = EngineHost.start("second", lan, "", 0)) {
      DockerCli docker = first.docker();
      docker.ok("swarm", "init", "--advertise-addr", first.address());
      second.docker().join(docker, "worker", first.address());
      docker
          .lines("node", "ls", "-q")
          .forEach(node -> docker.ok("node", "update", "--label-add", "zone=a", node));
      docker.ok(
          "secret", "create", "word", Files.writeString(folder.resolve("word"), "hush").toString());
      deploy(docker, "src/test/resources/specs/migration.yaml");
      awaitPage(first);
      String before = specs(docker);
      Ran asked =
          Ran.of(
              first.inside(
                  List.of(
                      "env",
                      "SKEP_NO_BUILD=1",
                      Path.of("skep").toAbsolutePath().toString(),
                      "quickstart",
                      "--engine",
                      first.engineUri().toString(),
                      "--data-dir",
                      folder + "/data")));
      assertThat(asked.err()).contains("runs 1 containers and is in a Docker swarm: add --yes");

      docker.ok("node", "update", "--availability", "drain", "second");
      await().until(() -> second.docker().ok("ps", "-q").isEmpty());
      second.docker().ok("swarm", "leave");
      SkepDaemon skep = SkepDaemon.start(second);
      skep.docker().ok("swarm", "init", "--advertise-addr", second.address());
      String copy = "import-swarm --from " + first.engineUri();
      assertThat(skep.skep(copy.split(" ")).orThrow())
          .containsPattern("missing +secret +word")
          .containsPattern("skip +service +shop_db")
          .containsPattern("wait +node +first");
      assertThat(skep.docker().ok("config", "ls", "-q")).isEmpty();
      skep.skep((copy + " --yes --secrets " + folder).split(" ")).orThrow();
      skep.skep((copy + " --yes --service shop_db").split(" ")).orThrow();
      awaitPage(second);
      awaitPage(first);

      skep.skep("export", "--compose", "--stack", "shop", "--out", folder + "/back.yaml").orThrow();
      docker.ok("service", "rm", "shop_web", "shop_db");
      deploy(docker, folder + "/back.yaml");
      assertThat(specs(docker)).isEqualTo(before);
    }
  }

  private static void deploy(DockerCli docker, String file) {
    docker.ok("stack", "deploy", "--resolve-image", "never", "-c", file, "shop");
  }

  private static String specs(DockerCli docker) {
    return docker.ok("service", "inspect", "-f", "{{json .Spec}}", "shop_web", "shop_db");
  }

  private static void awaitPage(EngineHost host) {
    await()
        .until(
            () ->
                Ran.of(host.inside(List.of("curl", "-m", "2", host.address() + ":8080")))
                    .out()
                    .startsWith("hushversion"));
  }
}
