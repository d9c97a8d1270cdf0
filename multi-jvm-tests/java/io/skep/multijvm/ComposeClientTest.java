package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.ComposeTools;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Docker Compose and the names of its containers, for a project that has run on a worker. */
@EngineTest
@Tag("exhaustive")
final class ComposeClientTest {
  private static final String PROJECT =
      """
      name: inn
      volumes: {data: {}}
      services:
        db:
          image: busybox
          command: [sh, -c, "while :; do echo db on $$(hostname); sleep 1; done"]
          healthcheck: {test: "true", interval: 1s}
          stop_signal: SIGKILL
          volumes: ["data:/d"]
          deploy: {labels: {team: a}}
      """;

  /** Joins the project in its deployment. */
  private static final String AGENT =
      """
        agent:
          image: busybox
          command: sleep 9999
          stop_signal: SIGKILL
          deploy: {mode: global}
      """;

  @TempDir static Path folder;
  private static Swarm swarm;
  private static String old;
  private static String db;

  @BeforeAll
  static void takeOver() throws IOException {
    swarm = Swarm.start("host", 2);
    Path file = Files.writeString(folder.resolve("compose.yaml"), PROJECT);
    Ran.of(compose(swarm.host(1).engineUri(), "up -d")).orThrow();
    old = swarm.host(1).docker().ok("ps", "-q");
    Files.writeString(file, PROJECT + AGENT);
    skep("deploy --take-over --resolve-image=never -c " + file + " inn");
    db = swarm.host(1).docker().ok("ps", "-qf", "name=inn_db");
  }

  @AfterAll
  static void stop() {
    swarm.close();
  }

  private static String skep(String words) {
    return swarm.daemon(0).skep(Duration.ofMinutes(4), words.split(" ")).orThrow();
  }

  private static ProcessBuilder compose(URI socket, String words) {
    ProcessBuilder compose =
        new ProcessBuilder(ComposeTools.directory().resolve("docker-compose").toString());
    compose.command().addAll(List.of(words.split(" ")));
    compose.environment().put("DOCKER_HOST", socket.toString());
    return compose.directory(folder.toFile());
  }

  private static Ran compose(String words) {
    return Ran.of(compose(swarm.daemon(0).uri(), words));
  }

  @Test
  void composeOnAManagerReachesAllNodes() throws IOException {
    assertThat(compose("ps --format {{.Name}},{{.Health}}").orThrow().lines())
        .containsExactlyInAnyOrder("inn-db-1,healthy", "inn_agent.host0,", "inn_agent.host1,");
    assertThat(compose("exec -T db hostname").orThrow()).contains(db);
    assertThat(compose("down").err()).contains("docker stack rm inn");
    assertThat(compose("run --rm --no-deps db true").err())
        .contains("volume is not on this host", "skep run")
        .doesNotContain("--no-deps");

    Path log = folder.resolve("followed");
    Process follower =
        compose(swarm.daemon(0).uri(), "logs -f --tail 0").redirectOutput(log.toFile()).start();
    try {
      await().untilAsserted(() -> assertThat(log).content().contains("db on " + db));

      swarm.host(1).docker().ok("kill", db);
      awaitNextDatabase();
      await().untilAsserted(() -> assertThat(log).content().contains("db-1  | db on " + db));
      skep("restart inn_db");
      awaitNextDatabase();
      await().untilAsserted(() -> assertThat(log).content().contains("db-1  | db on " + db));
      skep("stop inn");
      await("the end of docker compose logs").until(() -> !follower.isAlive());
      assertThat(follower.exitValue()).isZero();
      skep("start inn");
      awaitNextDatabase();
    } finally {
      follower.destroyForcibly();
    }
  }

  /** The service has Swarm's rules because of its labels, so each task has a new container. */
  private static void awaitNextDatabase() {
    String last = db;
    db =
        await()
            .until(
                () -> swarm.host(1).docker().ok("ps", "-qf", "name=inn_db"),
                id -> !id.isEmpty() && !id.equals(last));
    await().until(() -> compose("ps --format {{.Health}} db").out().strip().equals("healthy"));
  }

  @Test
  void namesWorkFromTheManagerAndOnTheWorker() {
    assertThat(swarm.docker(0).ok("exec", "inn-db-1", "hostname")).isEqualTo(db);
    assertThat(swarm.docker(0).run("pause", "inn-db-1").err()).contains("inn-db-1 is on host1");
    assertThat(swarm.docker(0).run("create", "--volumes-from", "inn_db.1", "busybox", "true").err())
        .contains("inn_db.1 is on host1");

    for (String name : List.of("inn-db-1", "inn_db.1")) {
      assertThat(swarm.docker(1).ok("exec", name, "hostname")).isEqualTo(db);
    }
    assertThat(swarm.docker(1).run("start", old).err()).contains("skep restart inn_db");
  }

  @Test
  void aTeamSeesOnlyItsOwnServices() throws IOException {
    skep("access enable");
    skep("access role team read,logs:service:team=a");
    skep("access grant alice team");
    Path client = Files.createDirectories(folder.resolve("alice"));
    Files.writeString(
        client.resolve("config.json"),
        "{\"HttpHeaders\":{\"Authorization\":\"Bearer %s\"}}"
            .formatted(skep("access token alice").strip()));

    assertThat(asAlice("ps -a --format {{.Name}}").orThrow().lines()).containsExactly("inn-db-1");
    assertThat(asAlice("logs").orThrow()).contains("db on " + db);
    assertThat(asAlice("exec -T db true").err()).contains("alice lacks exec");
    assertThat(asAlice("stop").err()).contains("alice lacks update:container");
    ProcessBuilder byName = swarm.docker(0).prepare("logs", "inn-agent-1");
    byName.environment().put("DOCKER_CONFIG", client.toString());
    assertThat(Ran.of(byName).err()).contains("alice lacks");
  }

  private static Ran asAlice(String words) {
    ProcessBuilder compose = compose(swarm.daemon(0).uri(), words);
    compose.environment().put("DOCKER_CONFIG", folder.resolve("alice").toString());
    return Ran.of(compose);
  }
}
