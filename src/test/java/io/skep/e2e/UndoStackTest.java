package io.skep.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads and undoes what the stock command does to a stack. */
@EngineTest
@Tag("exhaustive")
final class UndoStackTest {
  private static final String STACK =
      """
      version: "3.9"
      services:
        web:
          image: busybox
          deploy: {replicas: 0}
          environment: {TIMEOUT: %s, DB_PASSWORD: pw%1$s}
          secrets: [pw]
          configs: [page]
        %s:
          image: busybox
          deploy: {replicas: 0}
      secrets: {pw: {file: content}}
      configs: {page: {file: content}}
      """;

  @Test
  void aDeployAndARemovalAreUndoneByOneArgument(EngineHost host, @TempDir Path folder)
      throws IOException {
    String content = Files.writeString(folder.resolve("content"), "x").toString();
    try (SkepDaemon daemon = SkepDaemon.start(host)) {
      DockerCli docker = daemon.docker();
      docker.ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      for (String yaml : new String[] {STACK.formatted(30, "old"), STACK.formatted(3, "new")}) {
        String file = Files.writeString(folder.resolve("shop.yaml"), yaml).toString();
        docker.ok("stack", "deploy", "--prune", "--resolve-image=never", "-c", file, "shop");
      }
      assertThat(daemon.skep("log", "--commands").orThrow())
          .contains("updated: env DB_PASSWORD changed (masked), env TIMEOUT 30 -> 3 (revision 2)");
      assertThat(daemon.skep("undo", "--yes", "--stack", "shop", "--reveal").orThrow())
          .contains("remove service shop_new", "create service shop_old")
          .contains("update service shop_web: env DB_PASSWORD pw3 -> pw30, env TIMEOUT 3 -> 30");

      String before = docker.ok("service", "inspect", "-f", "{{.Version.Index}}", "shop_old");
      docker.ok("stack", "rm", "shop");
      String id = daemon.skep("undo").orThrow().lines().toList().getLast().split(" ")[0];
      assertThat(daemon.skep("undo", id).out())
          .contains("docker secret create --label com.docker.stack.namespace=shop shop_pw FILE");
      String label = "--label=com.docker.stack.namespace=shop";
      docker.ok("secret", "create", label, "shop_pw", content);
      docker.ok("config", "create", label, "shop_page", content);
      daemon.skep("undo", "--yes", "--stack", "shop").orThrow();
      assertThat(docker.lines("stack", "services", "--format", "{{.Name}}", "shop"))
          .containsExactlyInAnyOrder("shop_old", "shop_web");

      String skep = Path.of("skep").toAbsolutePath().toString();
      assertThat(
              daemon
                  .skep("at", before, skep, "export", "--compose", "--out", folder + "/past.yaml")
                  .err())
          .contains("the content of config shop_page is lost");
    }
  }
}
