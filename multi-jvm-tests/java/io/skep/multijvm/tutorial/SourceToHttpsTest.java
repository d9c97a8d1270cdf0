package io.skep.multijvm.tutorial;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.json.PlainJson;
import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * From a laptop, the example application goes from its source to HTTPS on three hosts that reach no
 * registry. Its certificate and its rows survive releases, drains, the leader's death and the loss
 * of the proxy's host. {@link TryTutorial} and {@link TryUpkeep} have the hosts with systemd.
 */
@EngineTest
@Tag("exhaustive")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class SourceToHttpsTest {
  private static final String PAGE = "https://" + Laptop.DOMAIN;
  private static final String DEPLOY = "skep deploy --build --yes notes";

  /**
   * A busy machine restarts a daemon so slowly that its node would count as down, which ends a
   * move.
   */
  private static final String SETTINGS = "skep.nodes.restart-grace = 4m";

  private static final String SSHD =
      """
      mkdir -p /run/sshd
      ssh-keygen -q -t ed25519 -N '' -f key
      /usr/sbin/sshd -f /dev/null -h "$PWD/key" -o StrictModes=no -o "AuthorizedKeysFile=$PWD/keys" \\
        -o "SetEnv=DOCKER_CONFIG=$DOCKER_CONFIG"
      """;

  private final Map<String, EngineHost> hosts = new ConcurrentHashMap<>();
  private final Map<String, SkepDaemon> daemons = new ConcurrentHashMap<>();

  @Test
  void oneCommandServesItAndNothingIsLost() throws Exception {
    CompletableFuture<Void> images = Laptop.assembleImages();
    try (Lan lan = Lan.start();
        Laptop laptop = new Laptop(lan, lan.address("host3"))) {
      try {
        startSwarm(lan, laptop);
        images.join();
        laptop.provideImages(host("host1").docker());

        deployAndUndo(laptop);
        String certificate = certificate(laptop);
        moveTheDatabase(lan, laptop);
        moveAndLoseTheProxy(lan, laptop);
        assertThat(certificate(laptop)).isEqualTo(certificate);
        assertThat(laptop.orders()).as("one for each domain").isEqualTo(2);
      } catch (AssertionError | RuntimeException e) {
        System.out.println(laptop.run("skep health --services; tail -n 20 ~/pebble.log"));
        System.out.println(laptop.run("timeout 20 skep logs -n 30 https"));
        daemons.forEach((name, daemon) -> System.out.println(name + ":\n" + daemon.log()));
        throw e;
      } finally {
        daemons.values().forEach(SkepDaemon::kill9);
        hosts.values().parallelStream().forEach(EngineHost::close);
      }
    }
  }

  private void startSwarm(Lan lan, Laptop laptop) throws IOException {
    Reader.HOSTS.parallelStream().forEach(name -> start(lan, name));
    EngineHost first = host("host1");
    swarm().ok("swarm", "init", "--advertise-addr", first.address());
    for (String name : List.of("host2", "host3")) {
      daemon(name).docker().join(swarm(), "manager", first.address());
    }
    Files.writeString(first.folder().resolve("keys"), laptop.publicKey());
    String context =
        "cd %s; export DOCKER_CONFIG=$PWD/user SKEP_NO_BUILD=1; %s context --host %s\n"
            .formatted(first.folder(), Path.of("skep").toAbsolutePath(), daemon("host1").uri());
    Ran.of(first.inside(List.of("sh", "-ec", context + SSHD))).orThrow();
    laptop.trustHostKey(first.address());
    type(laptop, "docker context create prod --docker host=ssh://root@" + first.address());
    type(laptop, "docker context use prod; skep data policy --yes never");
  }

  private void start(Lan lan, String name) {
    EngineHost host = EngineHost.start(name, lan, "", 0);
    hosts.put(name, host);
    try {
      Path settings = Files.writeString(host.folder().resolve("skep.conf"), SETTINGS);
      daemons.put(name, SkepDaemon.start(host, "--config", settings.toString()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void deployAndUndo(Laptop laptop) {
    type(laptop, "echo DOMAIN=" + Laptop.DOMAIN + " >.env");
    assertThat(laptop.run(DEPLOY).out()).contains("the swarm has no proxy");
    type(laptop, "skep setup --yes --email you@example.com");
    type(laptop, DEPLOY);
    awaitPage(laptop);
    assertTitle(laptop, "My notes");
    assertThat(nodesOf("notes_web")).containsExactlyInAnyOrderElementsOf(Reader.HOSTS);
    assertThat(type(laptop, "curl -s -o /dev/null -w '%{redirect_url}' http://" + Laptop.DOMAIN))
        .isEqualTo(PAGE + "/");

    assertThat(type(laptop, "skep why notes_web"))
        .contains(PAGE + "  certificate from Pebble", "does not trust its issuer");
    assertThat(laptop.run("skep deploy --build --yes other 2>&1").out())
        .contains("domain " + Laptop.DOMAIN + " is already in use by service notes_web");
    serveAComposeFile(laptop);

    type(laptop, "sed -i 's/My notes/Our notes/' notes.py");
    type(laptop, DEPLOY);
    assertTitle(laptop, "Our notes");

    type(laptop, "skep undo --yes --stack notes");
    assertTitle(laptop, "My notes");
  }

  /** A service with Compose's rules has other names and addresses than one of a stack file. */
  private static void serveAComposeFile(Laptop laptop) {
    String file =
        """
        services:
          web:
            image: busybox:1.37
            command: sh -c 'echo plain >/tmp/index.html; exec httpd -f -h /tmp'
            init: true
            restart: unless-stopped
            x-skep-https: [plain.example.com:80]
        """;
    type(laptop, "skep deploy --yes -c - plain <<'END'\n" + file + "END");
    String page =
        "curl -fsS -m 5 --connect-to plain.example.com:443:"
            + Laptop.DOMAIN
            + ":443 https://plain.example.com";
    await().untilAsserted(() -> assertThat(laptop.run(page).orThrow()).startsWith("plain"));
  }

  private void moveTheDatabase(Lan lan, Laptop laptop) throws IOException, InterruptedException {
    String from = nodesOf("notes_db").getFirst();
    sql("create table ballast as select md5(n::text) from generate_series(1, 1000000) n");
    Set<String> committed = ConcurrentHashMap.newKeySet();
    AtomicBoolean isOver = new AtomicBoolean();
    Thread writer = Thread.ofVirtual().start(() -> write(laptop, committed, isOver));
    try {
      await().until(() -> committed.size() >= 5);
      // The copy must last long enough to be interrupted.
      Reader.HOSTS.forEach(name -> lan.slow(name, 80_000));
      CompletableFuture<Ran> drain =
          CompletableFuture.supplyAsync(
              () -> laptop.run("skep drain --move-data --yes " + from), Thread::startVirtualThread);
      SkepDaemon leader = daemon(leader());
      await().until(() -> drain.isDone() || isInMidCopy());
      assertThat(drain).as("the drain before the leader is killed").isNotDone();
      leader.kill9();
      lan.heal();
      leader.restart();
      // The command may have lost its manager, while the move goes on.
      System.out.println(drain.join());
      await().until(() -> move().path("phase").asText().matches("done|failed"));
      assertThat(move().path("phase").asText()).as("%s", move()).isEqualTo("done");
      int before = committed.size();
      await().until(() -> committed.size() >= before + 5);
    } finally {
      isOver.set(true);
      writer.join();
    }
    assertThat(nodesOf("notes_db")).hasSize(1).doesNotContain(from);
    assertThat(swarm().ok("node", "inspect", "-f", "{{.Spec.Availability}}", from))
        .startsWith("drain");
    assertThat(sql("select text from notes").lines()).containsAll(committed);
    assertThat(sql("select count(*) from ballast")).isEqualToIgnoringNewLines("1000000");
    System.out.println("all " + committed.size() + " committed rows are there");
    type(laptop, "docker node update --availability active " + from);
  }

  private static void write(Laptop laptop, Set<String> committed, AtomicBoolean isOver) {
    for (int number = 0; !isOver.get(); number++) {
      String text = "note" + number;
      if (laptop.run("sleep 0.1; curl -fs -m 5 -d " + text + " " + PAGE).exit() == 0) {
        committed.add(text);
      }
    }
  }

  private void moveAndLoseTheProxy(Lan lan, Laptop laptop) {
    type(laptop, "skep restart --yes https_proxy");
    awaitPage(laptop);

    // The domain leads to host3, and the context to host1.
    type(laptop, "docker service update --quiet --constraint-add node.hostname==host2 https_proxy");
    type(laptop, "docker service update --quiet --constraint-rm node.hostname==host2 https_proxy");
    assertThat(nodesOf("https_proxy")).containsExactly("host2");
    lan.isolate("host2");
    await()
        .until(
            () -> !nodesOf("https_proxy").isEmpty() && !nodesOf("https_proxy").contains("host2"));
    await().untilAsserted(() -> laptop.run("curl -fsS -m 5 " + PAGE + "/health").orThrow());
  }

  private static String type(Laptop laptop, String command) {
    return laptop.type(command);
  }

  private static void awaitPage(Laptop laptop) {
    await().untilAsserted(() -> laptop.run("curl -fsS -m 5 " + PAGE).orThrow());
  }

  /** Asks often enough to reach each task. */
  private static void assertTitle(Laptop laptop, String title) {
    String titles = "for n in $(seq 9); do curl -sS -m 20 " + PAGE + " | sed -n 1p; done";
    assertThat(laptop.run(titles).orThrow().lines()).hasSize(9).containsOnly(title);
  }

  private static String certificate(Laptop laptop) {
    String shown = laptop.run("curl -fsS -o /dev/null -w '%{certs}' " + PAGE + "/health").orThrow();
    assertThat(shown).contains("BEGIN CERTIFICATE");
    return shown;
  }

  private boolean isInMidCopy() throws IOException {
    JsonNode move = move();
    long bytes = move.at("/progress/bytes").asLong();
    long total = move.at("/progress/total").asLong();
    return move.path("phase").asText().equals("copying")
        && bytes > 10_000_000
        && bytes < total * 3 / 4;
  }

  /** Returns the newest move; a missing node while there is none, or no leader. */
  private JsonNode move() throws IOException {
    String socket = daemon("host1").uri().getPath();
    Ran moves = Ran.of(List.of("curl", "-s", "--unix-socket", socket, "skep/skep/v1/moves"));
    return PlainJson.MAPPER.readTree(moves.out()).at("/moves/0");
  }

  private String sql(String query) {
    DockerCli engine = host(nodesOf("notes_db").getFirst()).docker();
    String container = engine.ok("ps", "-q", "-f", "name=notes_db").strip();
    return engine.ok("exec", container, "psql", "-U", "notes", "-Atc", query);
  }

  private List<String> nodesOf(String service) {
    return swarm()
        .lines(
            "service",
            "ps",
            "-f",
            "desired-state=running",
            "--format",
            "{{.Node}} {{.CurrentState}}",
            service)
        .stream()
        .filter(line -> line.contains(" Running"))
        .map(line -> line.substring(0, line.indexOf(' ')))
        .toList();
  }

  private String leader() {
    return swarm().lines("node", "ls", "--format", "{{.Hostname}} {{.ManagerStatus}}").stream()
        .filter(line -> line.endsWith(" Leader"))
        .map(line -> line.substring(0, line.indexOf(' ')))
        .findFirst()
        .orElseThrow();
  }

  private DockerCli swarm() {
    return daemon("host1").docker();
  }

  private EngineHost host(String name) {
    return Objects.requireNonNull(hosts.get(name), name);
  }

  private SkepDaemon daemon(String name) {
    return Objects.requireNonNull(daemons.get(name), name);
  }
}
