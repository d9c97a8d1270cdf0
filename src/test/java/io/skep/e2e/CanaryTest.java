package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Canaries with the stock command, real containers and requests through the routing mesh. */
@EngineTest
final class CanaryTest {
  private static final String STACK =
      """
      version: "3.8"
      services:
        web:
          image: busybox
          command: [sh, -c, "echo $$RELEASE > /index.html; exec httpd -f -p 80 -h /"]
          environment: { RELEASE: "@" }
          ports: ["8080:80"]
          configs: [{ source: site@, target: /site }]
          stop_grace_period: 100ms
          healthcheck: { test: "test $$RELEASE != sick", interval: 500ms, retries: 2 }
          deploy:
            replicas: 2
            labels: { io.skep.canary: 1 }
            update_config: { monitor: 1s }
            restart_policy: { delay: 100ms }
      configs:
        site@: { file: ./stack.yaml }
      """;

  private static SkepDaemon daemon;
  private static DockerCli docker;

  @TempDir private Path folder;

  @BeforeAll
  static void start(EngineHost host) {
    daemon = SkepDaemon.start(host);
    docker = daemon.docker();
    docker.ok("swarm", "init", "--advertise-addr", "127.0.0.1");
  }

  @AfterAll
  static void stop() {
    daemon.close();
  }

  @Test
  void aSickReleaseIsTakenBackAndAGoodOneServesBesideTheOld(EngineHost host) throws IOException {
    deploy("1");
    await().until(() -> containers().size() == 2);
    List<String> old = containers();
    assertThat(ok("service update --env-add RELEASE=sick shop_web"))
        .contains("canaries taken back", "unhealthy");
    assertThat(containers()).isEqualTo(old);
    assertThat(docker.run("service", "update", "--publish-rm", "80", "shop_web").err())
        .contains("canaries cannot try a change of port 8080:80");

    deploy("2");
    awaitMessage("shop_web", "skep promote shop_web");
    awaitAnswers(host, "1", "2");
    assertThat(containers()).hasSize(3).containsAll(old);
    assertThat(docker.run("config", "rm", "shop_site1").err()).contains("in use");
    deploy("2");
    host.docker().ok("kill", old.getFirst());
    ok("service scale -d shop_web=3");
    await().until(() -> containers().size() == 4);
    assertThat(containers().stream().map(id -> ok("exec " + id + " cat /index.html")))
        .containsExactlyInAnyOrder("1", "1", "1", "2");

    assertThat(daemon.skep("promote", "--stack", "shop", "--dry-run").orThrow())
        .contains("shop_web", "would replace");
    assertThat(daemon.skep("promote", "--stack", "shop").orThrow()).contains("shop_web");
    awaitMessage("shop_web", "update completed");
    awaitAnswers(host, "2");
  }

  /** With a canary in its only slot, the command could take the service for converged. */
  @Test
  @Tag("exhaustive")
  void theCommandWaitsForAPromotionByTime() {
    ok(
        "service create --name one --no-resolve-image --update-monitor 1s --stop-grace-period 1s"
            + " -l io.skep.canary=1 -l io.skep.canary.promote-after=4s busybox sleep 1000");
    Ran update = docker.run("service", "update", "--env-add", "A=1", "one");
    assertThat(update.err()).contains("runs canaries first", "healthy for 4s");
    assertThat(message("one")).containsAnyOf("canaries promoted", "update completed");
  }

  private void deploy(String release) throws IOException {
    Path file = Files.writeString(folder.resolve("stack.yaml"), STACK.replace("@", release));
    docker.ok("stack", "deploy", "--resolve-image", "never", "-c", file.toString(), "shop");
  }

  private static String ok(String words) {
    return docker.ok(words.split(" "));
  }

  private static List<String> containers() {
    return docker.lines("ps", "-q", "-f", "name=shop_web", "-f", "health=healthy");
  }

  private static String message(String service) {
    return ok("service inspect -f {{.UpdateStatus.Message}} " + service);
  }

  private static void awaitMessage(String service, String words) {
    await().untilAsserted(() -> assertThat(message(service)).contains(words));
  }

  private static void awaitAnswers(EngineHost host, String... releases) {
    List<String> ask =
        List.of(
            "sh",
            "-c",
            "for i in $(seq 12); do busybox wget -Y off -qO- http://127.0.0.1:8080/; done");
    await()
        .untilAsserted(
            () ->
                assertThat(Ran.of(host.inside(ask)).out().lines())
                    .hasSize(12)
                    .containsOnly(releases));
  }
}
