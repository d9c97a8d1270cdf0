package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.ComposeTools;
import io.skep.testbed.EngineTest;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compose files on three managers, of which the last has the data and another is asked. */
@EngineTest
@Tag("exhaustive")
final class ComposeMoveTest {
  /** Notes each start and each graceful end, which takes a while. */
  private static final String DATABASE =
      """
      services:
        db:
          image: database
          restart: unless-stopped
          environment: {RELEASE: "%s"}
          command:
            - sh
            - -c
            - echo open >>/d/log; trap 'sleep %s; echo close >>/d/log; exit' TERM; sleep 900 & wait
          stop_grace_period: 1m
      """;

  private static Swarm swarm;

  @BeforeAll
  static void start() {
    swarm = Swarm.start("move", 3);
    swarm.docker(0).ok("node", "promote", "move1", "move2");
    for (int host = 0; host < 3; host++) {
      String id = swarm.host(host).docker().ok("create", "busybox", "true").strip();
      swarm.host(host).docker().ok("commit", "--change", "VOLUME /d", id, "database");
    }
    await().until(() -> swarm.docker(1).run("node", "ls").out().split("Reachable", -1).length == 3);
  }

  @AfterAll
  static void stop() {
    swarm.close();
  }

  private static Path write(String stack, String text) throws IOException {
    return Files.writeString(
        Files.createDirectories(swarm.host(0).folder().resolve(stack)).resolve("compose.yaml"),
        text);
  }

  private static Ran skep(String... arguments) {
    return swarm.daemon(1).skep(Duration.ofMinutes(4), arguments);
  }

  private static Ran deploy(Path file, String... arguments) {
    List<String> all =
        new ArrayList<>(List.of("deploy", "-c", file.toString(), "--resolve-image=never"));
    all.addAll(List.of(arguments));
    return skep(all.toArray(String[]::new));
  }

  private static Ran composeUp(Path file, URI socket) {
    ProcessBuilder up =
        new ProcessBuilder(
            ComposeTools.directory().resolve("docker-compose").toString(),
            "-f",
            file.toString(),
            "up",
            "-d");
    up.environment().put("DOCKER_HOST", socket.toString());
    return Ran.of(up);
  }

  private static void assertNotes(int host, String container, String expected) {
    await()
        .untilAsserted(
            () ->
                assertThat(
                        swarm
                            .docker(host)
                            .run("exec", container, "sh", "-c", "echo $(cat /d/log)")
                            .out()
                            .strip())
                    .isEqualTo(expected));
  }

  @Test
  void aTakeOverGoesOnUnderTheNextLeaderAndCanBeUndone() throws IOException {
    Path file = write("shop", DATABASE.formatted(1, 20));
    composeUp(file, swarm.host(2).engineUri()).orThrow();

    deploy(file, "--take-over", "--detach", "shop").orThrow();
    String blocked = deploy(file, "--json", "shop").out();
    swarm.daemon(0).kill9();
    assertThat(LocalDaemon.json(blocked).path("blockedBy").asText()).isNotEmpty();
    await().until(() -> skep("deployment", "watch", "shop").exit() == 0);
    swarm.daemon(0).restart();
    assertNotes(2, "shop_db.1", "open close open");

    skep("undo", "--yes", "--stack", "shop").orThrow();
    assertNotes(2, "shop-db-1", "open close open close open");
  }

  @Test
  void aProjectDoesNotStartAgainOnTheHostThatItsDataHaveLeft() throws IOException {
    Path file = write("crm", DATABASE.formatted(1, 0));
    composeUp(file, swarm.host(2).engineUri()).orThrow();
    deploy(file, "--take-over", "crm").orThrow();
    skep("data", "move", "--yes", "crm_db.1", "--to", "move0").orThrow();

    assertThat(composeUp(file, swarm.daemon(2).uri()).err()).contains("skep deploy crm");
    assertThat(swarm.host(2).docker().ok("ps", "-q", "--filter", "name=crm-db-1")).isBlank();
    Ran refused = skep("undo", "--yes", "--stack", "crm");
    assertThat(refused.exit()).isEqualTo(1);
    assertThat(refused.out() + refused.err()).contains("skep data move crm_db.1 --to move2");

    skep("data", "move", "--yes", "crm_db.1", "--to", "move2").orThrow();
    skep("undo", "--yes", "--stack", "crm").orThrow();
    assertNotes(2, "crm-db-1", "open close open close open close open close open");
  }

  @Test
  void theVolumeOfAnImageOutlastsUpdatesUndosAndCrashes() throws IOException {
    deploy(write("blog", DATABASE.formatted(1, 0)), "blog").orThrow();
    deploy(write("blog", DATABASE.formatted(2, 0)), "blog").orThrow();
    skep("undo", "--yes", "--stack", "blog").orThrow();
    assertNotes(1, "blog_db.1", "open close open close open");
    swarm.docker(1).ok("kill", "blog_db.1");
    assertNotes(1, "blog_db.1", "open close open close open open");
  }

  @Test
  void aServiceFindsADirectoryOfOneHostAndNamesAMissingOne() throws IOException {
    String own = Files.createDirectories(swarm.host(0).folder().resolve("own")).toString();
    swarm
        .run(2, "mount -t tmpfs tmpfs %1$s && mkdir %1$s/d && echo old >%1$s/d/log".formatted(own))
        .orThrow();
    String mount =
        DATABASE.formatted(1, 0)
            + "    volumes: [{type: bind, source: %s, target: /d, bind: {create_host_path: false}}]";
    assertThat(deploy(write("wiki", mount.formatted(own + "/e")), "wiki").out())
        .contains(own + "/e is on no node");
    deploy(write("wiki", mount.formatted(own + "/d")), "wiki").orThrow();
    assertNotes(1, "wiki_db.1", "old open");
  }
}
