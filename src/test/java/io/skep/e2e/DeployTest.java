package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import io.skep.testbed.ServedImages;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code skep deploy} as a user runs it, on a real engine. */
@EngineTest
final class DeployTest {
  private static final String STACK =
      """
      services:
        migrate:
          image: busybox
          command: [sh, -c, "echo step $$STEP | tee -a /data/runs; exit ${EXIT}"]
          environment: [STEP]
          volumes: ["data:/data"]
        web:
          image: busybox
          command: sleep 600
          stop_signal: SIGKILL
          volumes: ["data:/data"]
          secrets: [pw]
          configs: [page]
          depends_on: {migrate: {condition: service_completed_successfully}}
          deploy: {update_config: {monitor: 200ms}}
      volumes: {data: {}}
      secrets: {pw: {file: content}}
      configs: {page: {file: content}}
      """;

  private static final String CANARY =
      """
      services:
        web:
          image: busybox
          command: sleep 60RELEASE
          stop_signal: SIGKILL
          deploy: {labels: {io.skep.canary: "1"}, update_config: {monitor: 200ms}}
      """;

  /** A server that takes its time to stop. */
  private static final String LOCKING =
      """
      services:
        NAME:
          image: busybox
          command:
            - sh
            - -c
            - echo open >>/data/log; trap 'sleep 8; echo close >>/data/log; exit' TERM; sleep 600 & wait
          stop_grace_period: 1m
          volumes: ["data:/data"]
          deploy: {update_config: {monitor: 200ms}}
      volumes: {data: {}}
      """;

  @TempDir Path folder;
  private SkepDaemon daemon;

  private Ran deploy(String step, int exit, String option) throws IOException {
    Files.writeString(folder.resolve("content"), step + "\n");
    Files.writeString(folder.resolve(".env"), "STEP=%s\nEXIT=%d\n".formatted(step, exit));
    Path file = Files.writeString(folder.resolve("compose.yaml"), STACK);
    return daemon.skep(
        "deploy",
        "-c",
        file.toString(),
        "--resolve-image=never",
        "-m",
        "release " + step,
        option,
        "shop");
  }

  private List<String> inWeb() {
    return daemon
        .docker()
        .lines("exec", "shop_web.1", "cat", "/page", "/run/secrets/pw", "/data/runs");
  }

  @Test
  void releasesSucceedFailAndAreUndone(EngineHost host) throws IOException {
    try (SkepDaemon started = SkepDaemon.start(host)) {
      daemon = started;
      daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");

      Ran first = deploy("0", 7, "--yes");
      assertThat(first.exit()).as("%s", first).isEqualTo(3);
      assertThat(first.out())
          .contains("create service shop_web, after shop_migrate", "non-zero exit (7)", "| step 0");
      assertThat(
              daemon.docker().ok("service", "ls", "-q") + daemon.docker().ok("secret", "ls", "-q"))
          .isEmpty();

      deploy("1", 0, "--yes").orThrow();
      assertThat(deploy("1", 0, "--yes").orThrow()).contains("needs no change");
      deploy("2", 0, "--detach").orThrow();
      daemon.kill9();
      daemon.restart();
      daemon.skep("deployment", "watch", "shop").orThrow();
      assertThat(daemon.skep("why", "shop_web.1").orThrow()).contains("release 2");

      JsonNode failed = LocalDaemon.json(deploy("3", 1, "--json").out());
      assertThat(failed.path("state").asText()).isEqualTo("rolled_back");
      assertThat(failed.at("/output/lines/0/text").asText()).isEqualTo("step 3");
      assertThat(inWeb()).startsWith("2", "2");
      assertThat(daemon.skep("why", "shop").orThrow())
          .containsSubsequence("ROLLED BACK  shop_migrate", "| step 3", "Next: skep deploy shop");
      assertThat(daemon.skep("why", "shop_migrate").orThrow())
          .contains("deployment rolled back")
          .doesNotContain("skep rollback");

      assertThat(daemon.skep("undo", "--yes", "--stack", "shop").err())
          .contains("rolled back already");
      String second =
          LocalDaemon.json(daemon.skep("deployment", "ls", "--json").orThrow())
              .at("/1/id")
              .asText();
      assertThat(daemon.skep("undo", "--yes", second).orThrow())
          .contains("revert service shop_web", "succeeded");
      assertThat(inWeb()).containsExactly("1", "1", "step 0", "step 1", "step 2", "step 3");
      assertThat(deploy("1", 0, "--dry-run").orThrow()).contains("needs no change");
    }
  }

  private Ran deployAs(String service) throws IOException {
    Path file = Files.writeString(folder.resolve("db.yaml"), LOCKING.replace("NAME", service));
    return daemon.skep("deploy", "-c", "" + file, "--resolve-image=never", "--prune", "bank");
  }

  @Test
  void whyNamesThePromotionThatIsAwaited(EngineHost host) throws IOException {
    try (SkepDaemon started = SkepDaemon.start(host)) {
      started.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      Path file = folder.resolve("app.yaml");
      for (String release : List.of("1", "2")) {
        Files.writeString(file, CANARY.replace("RELEASE", release));
        String option = release.equals("1") ? "--yes" : "--detach";
        started.skep("deploy", "-c", "" + file, "--resolve-image=never", option, "app").orThrow();
      }
      await()
          .untilAsserted(
              () ->
                  assertThat(started.skep("why", "app").orThrow())
                      .contains("RUNNING  app_web: ", "promot", "Next: skep promote app_web"));
      started.skep("promote", "app_web").orThrow();
      started.skep("deployment", "watch", "app").orThrow();
      assertThat(started.skep("why", "app").orThrow()).contains("SUCCEEDED").doesNotContain("Next");
      assertThat(started.skep("deployment", "cancel", "app").err())
          .contains("succeeded")
          .doesNotContain("rpc error");
    }
  }

  @Test
  @Tag("exhaustive")
  void aVolumeNeverHasTwoServers(EngineHost host) throws IOException {
    try (SkepDaemon started = SkepDaemon.start(host)) {
      daemon = started;
      daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      deployAs("db").orThrow();
      deployAs("pg").orThrow();
      daemon.docker().ok("service", "rm", "bank_pg");
      deployAs("db").orThrow();
      assertThat(daemon.docker().lines("exec", "bank_db.1", "cat", "/data/log"))
          .containsExactly("open", "close", "open", "close", "open");
    }
  }

  @Test
  @Tag("exhaustive")
  void aTagIsPinnedAsDockersClientPinsIt(EngineHost host) throws IOException {
    try (ServedImages registry = new ServedImages(host);
        SkepDaemon started = SkepDaemon.start(host)) {
      DockerCli docker = started.docker();
      docker.ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      registry.push(1, "stable");
      String file =
          Files.writeString(
                  folder.resolve("app.yaml"),
                  "version: '3.9'\nservices: {web: {image: '%s'}, idle: {image: '%<s', deploy: {replicas: 0}}}\n"
                      .formatted(registry.name("stable")))
              .toString();
      Supplier<String> image =
          () ->
              docker.ok(
                  "service",
                  "inspect",
                  "-f",
                  "{{.Spec.TaskTemplate.ContainerSpec.Image}}",
                  "app_web");
      docker.ok("stack", "deploy", "-c", file, "app");
      String first = image.get();
      assertThat(started.skep("deploy", "-c", file, "app").orThrow()).contains("needs no change");
      registry.push(2, "stable");
      assertThat(started.skep("deploy", "-c", file, "--resolve-image=changed", "app").orThrow())
          .contains("needs no change");
      started.skep("deploy", "-c", file, "app").orThrow();
      assertThat(image.get()).contains("@sha256:").isNotEqualTo(first);
      docker.ok("service", "scale", "--detach", "app_web=2");
      started.skep("undo", "--yes", "--stack", "app").orThrow();
      assertThat(image.get()).isEqualTo(first);

      docker.ok("service", "rm", "app_idle");
      Files.writeString(
          Path.of(file),
          "version: '3.9'\nservices: {web: {image: '%s'}}\n".formatted(registry.name("stable")));
      started.skep("deploy", "-c", file, "app").orThrow();
      docker.ok("service", "scale", "--detach", "app_web=3");
      assertThat(started.skep("undo", "--stack", "app").out()).contains("replicas 3 -> ");
    }
  }
}
