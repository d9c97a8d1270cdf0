package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** {@code skep stop}, {@code start}, {@code restart} and {@code logs} on a real engine. */
@EngineTest
final class StackVerbsTest {
  /** All services note their starts and ends in one file. The client is slow to end. */
  private static final String PROJECT =
      """
      x-skep-format: compose
      x-common: &common
        image: busybox
        volumes: ["./notes:/notes"]
        deploy: {labels: {io.skep.data.move: freely}}
      services:
        db:
          <<: *common
          restart: always
          command: [sh, -c, "trap 'echo db-down | tee -a /notes/log; exit' TERM; echo db-up | tee -a /notes/log; touch /up; sleep 600 & wait"]
          healthcheck: {test: "test -e /up", interval: 1s}
        seed:
          <<: *common
          restart: "no"
          command: [sh, -c, "echo seed >>/notes/seeds"]
        web:
          <<: *common
          restart: "no"
          tty: true
          command: [sh, -c, "trap 'sleep 2; echo web-down | tee -a /notes/log; exit' TERM; echo web-up | tee -a /notes/log; sleep 600 & wait"]
          depends_on: {db: {condition: service_healthy}}
      """;

  @Test
  void aStackStopsAndStartsInOrderWithoutItsFiles(EngineHost host) throws IOException {
    Path folder = Files.createDirectories(host.folder().resolve("verbs"));
    Path notes = Files.createDirectories(folder.resolve("notes"));
    Path file = Files.writeString(folder.resolve("compose.yaml"), PROJECT);
    String[] deploy = {"deploy", "-c", file.toString(), "--resolve-image=never", "verbs"};
    try (SkepDaemon daemon = SkepDaemon.start(host)) {
      daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      daemon.skep(deploy).orThrow();
      String container = host.docker().ok("ps", "-q", "-f", "name=verbs_db");

      assertThat(daemon.skep("stop", "verbs").orThrow())
          .contains("stop   service verbs_db, after verbs_web");
      assertThat(host.docker().ok("ps", "-q", "-f", "name=verbs_")).isBlank();
      assertThat(daemon.skep("why", "verbs").out()).contains("it is stopped", "skep start verbs");
      assertThat(daemon.skep("why", "verbs_db").out()).contains("skep start verbs_db");
      Ran scaled = daemon.docker().run("service", "scale", "verbs_web=1");
      assertThat(scaled.exit()).as("%s", scaled).isZero();
      assertThat(scaled.err()).contains("skep start verbs_web");

      Path followed = folder.resolve("followed");
      Process follower =
          daemon
              .prepareSkep("logs", "-f", "--tail=1", "verbs")
              .redirectOutput(followed.toFile())
              .start();
      try {
        await().until(() -> Files.readString(followed).contains("db-down"));
        daemon.skep("start", "verbs").orThrow();
        await().until(() -> Files.readString(followed).contains("web-up"));
      } finally {
        follower.destroy();
      }
      assertThat(Files.readString(followed).lines())
          .containsExactly(
              "verbs_web.1  | web-down",
              "verbs_db.1   | db-down",
              "verbs_db.1   | db-up",
              "verbs_web.1  | web-up");

      assertThat(host.docker().ok("ps", "-q", "-f", "name=verbs_db")).isEqualTo(container);

      daemon.skep("restart", "--detach", "verbs").orThrow();
      daemon.kill9();
      daemon.restart();
      daemon.skep("deployment", "watch", "verbs").orThrow();
      assertThat(String.join(" ", Files.readAllLines(notes.resolve("log"))))
          .isEqualTo("db-up web-up web-down db-down db-up web-up db-down db-up web-down web-up");
      assertThat(daemon.skep("logs", "verbs").orThrow().lines().map(it -> it.split("\\| ", 2)[1]))
          .containsExactlyElementsOf(Files.readAllLines(notes.resolve("log")));
      assertThat(daemon.skep("logs", "--since=now", "verbs").orThrow()).isEmpty();
      assertThat(host.docker().ok("ps", "-q", "-f", "name=verbs_db")).isEqualTo(container);
      assertThat(notes.resolve("seeds")).hasContent("seed");
      assertThat(daemon.skep(deploy).orThrow()).contains("needs no change");
    }
  }
}
