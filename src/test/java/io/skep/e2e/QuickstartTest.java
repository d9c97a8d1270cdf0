package io.skep.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.journal.cassandra.CassandraServer;
import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The first command of a new user. */
@EngineTest
@Tag("exhaustive")
final class QuickstartTest {

  /** Absolute, as entering the namespaces of a host changes the working directory. */
  private static final String SKEP = Path.of("skep").toAbsolutePath().toString();

  @AfterEach
  void clear(EngineHost host) {
    host.removeContainers();
  }

  @Test
  void goesFromNothingToARunningServiceAndMayBeRunAgain(EngineHost host) throws Exception {
    Path folder = Files.createTempDirectory(host.folder(), "quick");
    String api = "unix://" + folder + "/skep.sock";
    try (AutoCloseable _ = () -> launcher(host, folder, "stop")) {
      String first = launcher(host, folder, "quickstart").orThrow();
      assertThat(first).contains("swarm init", "converged", "2/2", "export DOCKER_HOST=" + api);
      DockerCli docker = new DockerCli(URI.create(api));
      assertThat(docker.ok("service", "ls", "--format", "{{.Name}}")).isEqualTo("sample");

      String second = launcher(host, folder, "quickstart").orThrow();
      assertThat(second)
          .contains("running already", "the swarm is there already", "is there already");
    }
    assertThat(host.docker().lines("ps", "-q")).hasSize(2);
  }

  @Test
  @Tag("cassandra")
  void startsACassandraForTheJournalAndStopsItAgain(EngineHost host) throws Exception {
    Path folder = Files.createTempDirectory(host.folder(), "quick");
    // The host has no network to download them.
    CassandraServer.linkLibraries(host.folder().resolve("cache/skep/toolchain"));
    DockerCli docker = new DockerCli(URI.create("unix://" + folder + "/skep.sock"));
    try (AutoCloseable _ = () -> launcher(host, folder, "stop")) {
      assertThat(launcher(host, folder, "quickstart", "--journal", "cassandra").orThrow())
          .contains("starting Cassandra", "2/2", "WARNING: Writes to keyspace skep need 1");
      assertThat(folder.resolve("data/swarm/journal.place")).content().startsWith("cassandra");
      String doctor =
          Ran.of(host.inside(skep(host, "doctor", "--host", "unix://" + folder + "/skep.sock")))
              .out();
      assertThat(doctor).containsPattern("cassandra +warning +Writes to keyspace skep");
      String id = docker.ok("service", "ls", "-q");

      launcher(host, folder, "stop").orThrow();
      assertThat(Ran.of(host.inside(List.of("ss", "-ltn"))).orThrow()).doesNotContain(":19042");
      assertThat(launcher(host, folder, "quickstart", "--journal=raft").err())
          .contains("was set up with another journal");
      assertThat(launcher(host, folder, "quickstart").orThrow())
          .contains("starting Cassandra", "the swarm is there already");
      assertThat(docker.ok("service", "ls", "-q")).isEqualTo(id);

      // The manager has seen more than Cassandra has, and the repair needs Cassandra running.
      launcher(host, folder, "stop").orThrow();
      Files.writeString(folder.resolve("data/swarm/journal/cassandra-tail/seen"), "9999 99");
      String advice = launcher(host, folder, "quickstart").err();
      assertThat(advice)
          .contains("to 9999 of the log", "It keeps running for: skep journal repair");
      String[] repair = advice.substring(advice.lastIndexOf("journal repair")).strip().split(" ");
      assertThat(Ran.of(host.inside(skep(host, repair))).out()).contains("missing: events");
    }
  }

  @Test
  void anUnknownJournalIsRefused(EngineHost host) {
    assertThat(launcher(host, host.folder(), "quickstart", "--journal", "etcd").err())
        .contains("--journal: etcd (expected: raft or cassandra)");
  }

  @Test
  void anEngineThatDoesNotAnswerIsNamed(EngineHost host) {
    Ran ran =
        Ran.of(host.inside(List.of(SKEP, "quickstart", "--engine", "unix:///nonexistent.sock")));
    assertThat(ran.exit()).isEqualTo(1);
    assertThat(ran.err()).contains("no Docker Engine answers at unix:///nonexistent.sock");
  }

  @Test
  void anEngineOnAnotherHostIsRefused(EngineHost host) {
    Ran ran =
        Ran.of(
            host.inside(
                List.of(
                    "env", "SKEP_NO_BUILD=1", "DOCKER_HOST=ssh://elsewhere", SKEP, "quickstart")));
    assertThat(ran.err()).contains("ssh://elsewhere, from DOCKER_HOST, is not local");
  }

  @Test
  void aRunThatFailsLeavesNothingBehind(EngineHost host) throws Exception {
    Path folder = Files.createTempDirectory(host.folder(), "quick");
    host.docker().ok("run -d --network host busybox httpd -f -p 2377".split(" "));
    assertThat(launcher(host, folder, "quickstart").err())
        .contains("address already in use", "taking back");
    assertThat(folder).isEmptyDirectory();
  }

  private static List<String> skep(EngineHost host, String... command) {
    List<String> line = new ArrayList<>(List.of("env", "SKEP_NO_BUILD=1"));
    line.add("XDG_CACHE_HOME=" + host.folder().resolve("cache"));
    line.addAll(List.of("JAVA_HOME=" + System.getProperty("java.home"), SKEP));
    line.addAll(List.of(command));
    return line;
  }

  private static Ran launcher(EngineHost host, Path folder, String... command) {
    List<String> line = skep(host, command);
    line.addAll(List.of("--engine", host.engineUri().toString()));
    line.addAll(List.of("--data-dir", folder + "/data"));
    line.addAll(List.of("--host", "unix://" + folder + "/skep.sock"));
    return Ran.of(host.inside(line));
  }
}
