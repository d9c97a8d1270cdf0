package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.ComposeTools;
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

/**
 * A plain container that mounts Docker's socket talks to the swarm in its creator's name.
 * Installers used to start Docker Swarm in the engine from there.
 */
@EngineTest
final class PlainContainerSocketTest {
  private static final String BIND = "-v /var/run/docker.sock:/var/run/docker.sock";
  private static final String INIT = "docker swarm init --advertise-addr 127.0.0.1";
  private static final String NODES = "docker node ls";
  private static EngineHost host;
  private static SkepDaemon daemon;

  @BeforeAll
  static void start() throws IOException {
    host = EngineHost.start("plain");
    Path settings = host.folder().resolve("tls.conf");
    Files.writeString(settings, "skep.tls.listen = \"127.0.0.1:2376\"");
    daemon = SkepDaemon.start(host, "--config", settings.toString());
    onHost(run("installer", BIND + " --restart always"));
    inside("installer", INIT).orThrow();
  }

  @AfterAll
  static void stop() {
    host.close();
  }

  private static String run(String name, String options) {
    return "docker run -d --stop-signal KILL --name %s %s %s busybox /bin/sleep 10000"
        .formatted(name, SocketClient.programs(), options);
  }

  /** Runs a script whose docker command uses Skep. */
  private static String onHost(String script) {
    String whole = "export DOCKER_HOST=" + daemon.uri() + "; " + script;
    return Ran.of(host.inside(List.of("sh", "-ec", whole))).orThrow().strip();
  }

  private static Ran inside(String container, String script) {
    return host.docker().run("exec", container, "/bin/sh", "-c", script);
  }

  private static void soonSays(String container, String script, String text) {
    await()
        .untilAsserted(
            () -> assertThat(inside(container, "exec 2>&1; " + script).out()).contains(text));
  }

  @Test
  void anInstallerCreatesSkepsSwarmAndNotTheEngines() {
    assertThat(daemon.docker().ok("node", "ls")).contains("Leader");
    assertThat(host.docker().ok("info", "-f", "{{.Swarm.LocalNodeState}}")).isEqualTo("inactive");
  }

  @Test
  void mountsAreShownAsWritten() {
    onHost(run("long", "--mount type=bind,ro,src=//run/docker.sock,dst=/s/"));
    assertThat(inside("long", "docker -H unix:///s node ls").orThrow()).contains("Leader");
    assertThat(onHost("docker inspect installer long; docker ps --no-trunc --format '{{json .}}'"))
        .contains("\"/var/run/docker.sock:/var/run/docker.sock\"")
        .contains("\"Source\": \"/run/docker.sock\"")
        .doesNotContain("passed");
  }

  @Test
  void theLabelOptsOutAndTheDoctorNamesOnlyThoseWithoutIt() {
    onHost(run("opted", BIND + " -l io.skep.socket=engine"));
    assertThat(inside("opted", NODES).err()).contains("not a swarm manager");
    String own = "-v " + host.engineUri().getPath() + ":/var/run/docker.sock";
    host.docker().ok(run("lone", own).substring("docker ".length()).split(" +"));
    assertThat(daemon.skep("doctor").out()).contains("see no swarm: lone. ");

    assertThat(onHost(run("typo", BIND + " -l io.skep.socket=engin") + " 2>&1 || true"))
        .contains("io.skep.socket: engin (expected: swarm or engine)");
    assertThat(onHost(run("role", BIND + " -l io.skep.socket.role=viewer") + " 2>&1"))
        .contains("limits only services");
  }

  @Test
  @Tag("exhaustive")
  void composeKeepsTheContainer(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("compose.yaml");
    Files.writeString(
        file,
        """
        services:
          proxy:
            image: busybox
            command: sleep 10000
            stop_signal: KILL
            volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]
        """);
    String compose = ComposeTools.directory().resolve("docker-compose") + " -p kept -f " + file;
    String up = compose + " up -d >/dev/null; " + compose + " ps -q";
    String first = onHost(up);
    assertThat(host.docker().ok("inspect", first)).contains("/skep/passed/");
    assertThat(onHost(up)).isEqualTo(first);
  }

  @Test
  @Tag("exhaustive")
  void theSocketOutlivesTheSwarmTheDaemonTheEngineAndTheHost() {
    // Without a file left at the target, the engine mounts a directory for a missing socket.
    onHost(run("memory", "--restart always --tmpfs /t -v /run/docker.sock:/t/s"));
    inside("installer", "docker swarm leave --force").orThrow();
    soonSays("installer", "docker info", "Swarm: inactive");
    daemon.kill9();
    daemon.restart();
    soonSays("installer", INIT, "Swarm initialized");
    host.stopEngine();
    host.startEngine();
    soonSays("installer", NODES, "Leader");
    host.powerOff();
    host.powerOn();
    daemon.restart();
    soonSays("installer", NODES, "Leader");
    soonSays("memory", "docker -H unix:///t/s node ls", "Leader");
    assertThat(onHost("stat -c %a /run/skep/passed/* | sort -u")).isEqualTo("700");
  }

  @Test
  @Tag("exhaustive")
  void aContainerHasTheRightsThatItsCreatorHasNow() {
    daemon.skep("access", "enable").orThrow();
    daemon.skep("access", "role", "ci", "*:container,config", "read:*").orThrow();
    for (String subject : List.of("unix:nobody", "alice", "bob")) {
      daemon.skep("access", "grant", subject, "ci").orThrow();
    }
    String token = daemon.skep("access", "token", "alice").orThrow().strip();
    String keys = host.folder().resolve("bob").toString();
    daemon.skep("access", "certificate", "bob", "--out", keys).orThrow();
    String socket = daemon.uri().getPath();
    // Labels and the path of root's socket, as in a copy of root's container, give nothing.
    String roots = host.docker().ok("inspect", "-f", "{{index .HostConfig.Binds 0}}", "installer");
    onHost(
        """
        touch /run/open.sock; mount --bind %s /run/open.sock; chmod 666 /run/open.sock
        DOCKER_HOST=unix:///run/open.sock HOME=/ setpriv --reuid 65534 --regid 65534 --clear-groups %s
        mkdir /run/alice; echo '{"HttpHeaders": {"Authorization": "Bearer %s"}}' >/run/alice/config.json
        DOCKER_CONFIG=/run/alice %s
        DOCKER_HOST=tcp://127.0.0.1:2376 DOCKER_TLS_VERIFY=1 DOCKER_CERT_PATH=%s %s
        """
            .formatted(
                socket,
                run("nobody", BIND),
                token,
                run("alice", "-l 'io.skep.passed.creator=user:root(0)' -v " + roots),
                keys,
                run("bob", BIND)));
    inside("alice", run("child", BIND)).orThrow();
    daemon.kill9();
    daemon.restart();

    for (String name : List.of("nobody", "alice", "bob")) {
      soonSays(name, NODES, "Leader");
      assertThat(inside(name, "docker node update --label-add a=b plain").err())
          .contains(name + " lacks update:node");
    }
    inside("child", "echo x | docker config create by-child -").orThrow();
    assertThat(daemon.skep("log", "--principal", "alice").orThrow()).contains("by-child");
    String link = "curl -s --unix-socket /var/run/docker.sock -X POST http://s/skep/v1/ui/links";
    assertThat(inside("alice", link).out()).contains("not for containers");

    daemon.skep("access", "grant", "unix:nobody", "viewer").orThrow();
    assertThat(inside("nobody", "docker config rm by-child").err()).contains("lacks delete:config");
    daemon.skep("access", "token", "alice").orThrow();
    revokeFirstOf("alice");
    revokeFirstOf("bob");
    for (String name : List.of("alice", "child", "bob")) {
      assertThat(inside(name, NODES).err()).contains("was revoked");
    }
    host.docker().ok("rm", "-f", "nobody", "alice", "child", "bob");
  }

  private static void revokeFirstOf(String subject) {
    String issued =
        daemon
            .skep("log", "--json")
            .orThrow()
            .lines()
            .filter(line -> line.contains("CredentialIssued") && line.contains('"' + subject + '"'))
            .findFirst()
            .orElseThrow();
    daemon.skep("access", "revoke", issued.replaceFirst(".*\"id\":\"(\\w+)\".*", "$1")).orThrow();
  }
}
