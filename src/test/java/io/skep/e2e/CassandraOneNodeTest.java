package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.journal.cassandra.CassandraServer;
import io.skep.testbed.CassandraHost;
import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import io.skep.testbed.TestJournal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The main use case with events in Cassandra, in a single test. With {@code
 * -Dskep.test.journal=cassandra} all other tests of this package use Cassandra too.
 */
@EngineTest
@Tag("cassandra")
@Tag("exhaustive")
final class CassandraOneNodeTest {

  @Test
  void servesAsWithItsOwnJournalAndSurvivesRestarts(EngineHost host, @TempDir Path folder)
      throws IOException {
    try (SkepDaemon daemon = SkepDaemon.start(host, TestJournal.CASSANDRA)) {
      DockerCli docker = daemon.docker();
      docker.ok("swarm", "init", "--autolock", "--advertise-addr", "127.0.0.1");
      String key = docker.ok("swarm", "unlock-key", "-q");
      Path hidden = Files.writeString(folder.resolve("hidden"), "not-to-be-seen");
      docker.ok("secret", "create", "hidden", hidden.toString());
      create(docker, "web", "--replicas", "2", "--secret", "hidden");
      assertThat(docker.ok("service", "scale", "web=3")).contains("converged");
      List<String> three = running(host, "web");
      assertThat(three).hasSize(3);
      assertThat(docker.ok("exec", three.getFirst(), "cat", "/run/secrets/hidden"))
          .isEqualTo("not-to-be-seen");
      String log = daemon.skep("log", "--service", "web").orThrow();

      daemon.kill9();
      daemon.restart();
      assertThat(docker.run("service", "ls").err()).contains("Swarm is encrypted");
      unlock(daemon, key);
      await().until(() -> docker.run("service", "inspect", "web").exit() == 0);
      assertThat(running(host, "web")).containsExactlyInAnyOrderElementsOf(three);
      assertThat(daemon.skep("log", "--service", "web").orThrow()).startsWith(log);

      docker.ok("secret", "create", "other", hidden.toString());
      assertThat(daemon.stop()).isZero();
    }
  }

  @Test
  @Tag("exhaustive")
  void theAuditTrailGoesThereFromTheSwarmsOwnJournal(EngineHost host) throws IOException {
    String address = CassandraHost.shared().link(host);
    String keyspace = CassandraHost.keyspace();
    Path config =
        Files.writeString(
            host.folder().resolve(keyspace + ".conf"),
            """
            skep.trail { enabled = on, keyspace = "%s" }
            skep.cassandra { contact-points = ["%s"], create-schema = on, replication-factor = 1 }
            """
                .formatted(keyspace, address));
    try (SkepDaemon daemon = SkepDaemon.start(host, "--config", config.toString())) {
      daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      await().until(() -> daemon.log().contains("writes the audit trail to keyspace " + keyspace));
    }
  }

  /**
   * After a power failure the database is often the last to start, and its driver gives up at the
   * first refused connection. The daemon must start nevertheless, stop on request, and connect
   * later.
   */
  @Test
  @Tag("exhaustive")
  void aManagerThatStartsBeforeItsDatabaseWaitsForIt(EngineHost host) {
    CassandraServer database = CassandraHost.shared().server();
    try (SkepDaemon daemon = SkepDaemon.start(host, TestJournal.CASSANDRA)) {
      DockerCli docker = daemon.docker();
      docker.ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      create(docker, "web");
      List<String> before = running(host, "web");
      daemon.kill9();
      database.kill();
      try {
        int said = daemon.log().length();
        var _ = daemon.launch();
        await().until(() -> daemon.log().indexOf("waiting for Cassandra", said) > 0);
        assertThat(daemon.stop()).as("ready or not").isZero();
        daemon.restart();
      } finally {
        database.start();
      }
      await().until(() -> docker.run("service", "inspect", "web").exit() == 0);
      assertThat(running(host, "web")).containsExactlyElementsOf(before);
      assertThat(docker.ok("service", "scale", "web=2")).contains("converged");
    }
  }

  @Test
  @Tag("exhaustive")
  void aKeyspaceIsOneSwarmsForEver(EngineHost host) {
    try (SkepDaemon daemon = SkepDaemon.start(host, TestJournal.CASSANDRA)) {
      DockerCli docker = daemon.docker();
      docker.ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      docker.ok("swarm", "leave", "--force");
      Ran again = docker.run("swarm", "init", "--advertise-addr", "127.0.0.1");
      assertThat(again.exit()).isEqualTo(1);
      assertThat(again.err()).contains("holds the events of another swarm");
      assertThat(docker.ok("info", "--format", "{{.Swarm.LocalNodeState}}")).isEqualTo("inactive");
    }
  }

  private static void unlock(SkepDaemon daemon, String key) throws IOException {
    Path file = Files.writeString(daemon.dataFolder().resolveSibling("key"), key + "\n");
    ProcessBuilder unlock = daemon.docker().prepare("swarm", "unlock").redirectInput(file.toFile());
    Ran.of(unlock).orThrow();
  }

  private static void create(DockerCli docker, String name, String... options) {
    List<String> command = new java.util.ArrayList<>(List.of("service", "create", "--name", name));
    command.addAll(List.of("--no-resolve-image", "--stop-signal", "KILL"));
    command.addAll(List.of(options));
    command.addAll(List.of("alpine:latest", "sleep", "1000"));
    assertThat(docker.ok(command.toArray(String[]::new))).contains("converged");
  }

  private static List<String> running(EngineHost host, String service) {
    String filter = "label=com.docker.swarm.service.name=" + service;
    return host.docker().lines("ps", "-q", "--no-trunc", "--filter", filter);
  }
}
