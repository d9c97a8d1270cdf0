package io.skep.multijvm.stacks;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * {@code docs/migrating.md}: a real Docker Swarm moves to Skep, through interruptions, and back.
 */
@EngineTest
@Tag("exhaustive")
@Timeout(value = 25, unit = TimeUnit.MINUTES)
final class WholeSwarmMigrationTest {
  private static final String WRITE = "echo row >>/data/rows; ";

  /** Fails unless its database answers at its start. */
  private static final String CLIENT =
      "wget -qO /tmp/index.html db/rows || exit 1; od -An -tx1 /run/secrets/word >>/tmp/index.html;"
          + " exec httpd -f -h /tmp";

  @Test
  void threeHostsMoveAlthoughEachCommandIsKilledAndComeBackWithTheirData() throws Exception {
    try (MovingSwarm swarm = new MovingSwarm(List.of("m1", "m2", "w1"))) {
      swarm.start("--default-addr-pool=10.77.0.0/16", "--task-history-limit=9");
      DockerCli docker = swarm.docker();
      docker.ok("swarm", "ca", "--rotate", "--quiet");
      deployShop(swarm, "w1");
      create(
          docker,
          "kv",
          "--replicas=3 --mount=src=kv{{.Task.Slot}},dst=/data",
          WRITE + "exec sleep 9999");
      create(
          docker,
          "cold",
          "--constraint=node.hostname==m2 --mount=src=cold,dst=/data",
          WRITE + "exec sleep 9999");
      await().until(() -> swarm.slots("kv").size() == 3 && swarm.slots("cold").size() == 1);
      docker.ok(
          "service", "update", "-d", "--replicas=0", "--constraint-rm=node.hostname==m2", "cold");
      String plain = "--init --restart=always --name=plain --network=back --network-alias=helper";
      swarm.engine("w1").ok(("run -d " + plain + " busybox sleep 1d").split(" ", -1));
      List<String> slots = swarm.slots("kv");
      String settings = settings(docker);
      String nodes = nodes(docker);
      String root = docker.ok("swarm", "ca");

      swarm.plan();
      killAt(swarm.command("m1"), "Waiting for 'skep migrate join' on m2, w1");
      String old = docker.ok("swarm", "join-token", "-q", "worker");
      assertThat(swarm.run("w1", "join", "--token", old, swarm.address("m1")).err())
          .contains("--token is Docker Swarm's own");
      String mistyped = swarm.token("w1").replaceFirst(".{8}$", "00000000");
      Map.of("w1", mistyped, "m2", swarm.token("w1"))
          .forEach(
              (host, token) ->
                  assertThat(swarm.run(host, "join", "--token", token, swarm.address("m1")).err())
                      .contains("the manager does not expect this token"));
      killAt(swarm.command("w1"), "Waiting for 'skep migrate start'");
      assertThat(page(swarm, "w1")).as("while a host is not ready").startsWith("row 68");
      CompletableFuture<Ran> manager = later(swarm.command("m2"));
      CompletableFuture<Void> worker =
          CompletableFuture.runAsync(
              () -> killAt(swarm.command("w1"), "has left Docker Swarm"),
              Thread::startVirtualThread);
      killAt(swarm.command("m1"), "Stopping the tasks");
      killAt(swarm.command("m1"), "has left Docker Swarm");
      CompletableFuture<Ran> first = later(swarm.command("m1"));
      worker.join();
      Ran.of(MovingSwarm.LIMIT, swarm.command("w1")).orThrow();
      manager.join().orThrow();
      first.join().orThrow();

      DockerCli skep = swarm.skep();
      assertThat(swarm.slots("db")).containsExactly("1@w1");
      assertThat(swarm.slots("kv")).isEqualTo(slots);
      assertThat(page(swarm, "m2")).isEqualTo("row row 68 00 ff 0a");
      assertThat(skep.lines("service", "ps", "--format={{.Error}}", "web"))
          .allMatch(String::isEmpty);
      assertThat(settings(skep)).isEqualTo(settings);
      assertThat(nodes(skep)).isEqualTo(nodes);
      assertThat(swarm.in("w1 plain", "wget -qO- db/rows | wc -l").orThrow().strip())
          .isEqualTo("2");
      skep.ok("service", "scale", "-d", "cold=1");
      await().until(() -> swarm.slots("cold"), List.of("1@m2")::equals);

      // A worker that went back while its managers still ran Skep lost its state.
      killAt(swarm.migrate("w1", List.of("back", "--yes")), "Waiting for 'skep migrate back' on");
      killAt(swarm.migrate("m1", List.of("back", "--yes")), "has left Skep");
      swarm.moveBack();
      await().until(() -> swarm.slots("kv").size() == 3 && !swarm.slots("db").isEmpty());
      assertThat(swarm.slots("db")).containsExactly("1@w1");
      assertThat(swarm.slots("kv")).isEqualTo(slots);
      // An engine that left together with its last peer came back without overlay networks.
      swarm.names().forEach(host -> assertThat(page(swarm, host)).startsWith("row row row"));
      assertThat(nodes(docker)).isEqualTo(nodes);
      assertThat(settings(docker)).isEqualTo(settings);
      assertThat(docker.ok("swarm", "ca")).isEqualTo(root);
      assertThat(docker.lines("network", "ls", "--format={{.Name}}"))
          .noneMatch(name -> name.startsWith("skep-migration"));
      String networks =
          swarm.engine("w1").ok("inspect", "-f", "{{json .NetworkSettings.Networks}}", "plain");
      assertThat(networks).contains("\"helper\"").doesNotContain("io.skep", "docker_gwbridge");
      await(networks)
          .until(
              () -> swarm.in("w1 plain", "wget -qO- db/rows | wc -l").out().strip(), "3"::equals);
    }
  }

  @Test
  void aLateHostGetsItsDatabaseAndFinishingEndsTheWayBackOnAllHosts() throws Exception {
    try (MovingSwarm swarm = new MovingSwarm(List.of("m1", "w1"))) {
      swarm.start();
      DockerCli docker = swarm.docker();
      Ran.of(
              docker
                  .prepare("network", "rm", "ingress")
                  .redirectInput(
                      Files.writeString(swarm.file().resolveSibling("yes"), "y\n").toFile()))
          .orThrow();
      await()
          .until(
              () ->
                  docker
                          .run(
                              "network",
                              "create",
                              "-d",
                              "overlay",
                              "--ingress",
                              "--subnet=10.88.0.0/24",
                              "mesh")
                          .exit()
                      == 0);
      deployShop(swarm, "w1");
      create(docker, "seed", "--mode=replicated-job", "true");
      assertThat(swarm.run("m1", "plan", swarm.file().toString()).out())
          .contains("refused: the values of these secrets are not saved: word");
      assertThat(swarm.run("m1", "start", "--yes").exit()).isEqualTo(1);
      JsonNode plan = swarm.plan();
      assertThat(plan.path("warnings").toString()).contains("jobs stay in the file");
      assertThat(Files.readString(swarm.file(), StandardCharsets.ISO_8859_1))
          .startsWith("age-encryption.org/v1");
      assertThat(swarm.run("m1", "start").err()).contains("nothing was changed");

      Ran alone = swarm.run("m1", "start", "--yes", "--without=w1", "--timeout=5s");
      DockerCli skep = swarm.skep();
      assertThat(alone.out()).contains("Skep has all services");
      assertThat(alone.err()).contains("data is on w1, which has not moved");
      assertThat(skep.ok("service", "ps", "--no-trunc", "db"))
          .contains("waiting for w1 (not joined yet)");
      assertThat(skep.ok("service", "ps", "--no-trunc", "web"))
          .contains("waiting for service db to run");
      assertThat(swarm.run("m1", "finish", "--yes").err())
          .contains("w1 has data and has not moved");

      swarm.daemon("m1").kill9();
      swarm.daemon("m1").restart();
      swarm.move();
      assertThat(page(swarm, "m1")).isEqualTo("row row 68 00 ff 0a");
      assertThat(
              skep.ok(
                  "network",
                  "inspect",
                  "-f",
                  "{{.Ingress}} {{(index .IPAM.Config 0).Subnet}}",
                  "mesh"))
          .isEqualTo("true 10.88.0.0/24");
      String tasks = skep.ok("service", "ps", "-q", "db", "web");

      swarm.run("m1", "finish", "--yes").orThrow();
      assertThat(skep.ok("service", "inspect", "-f", "{{.Spec.Labels}}", "db", "web"))
          .doesNotContain("io.skep");
      assertThat(skep.ok("service", "ps", "-q", "db", "web")).isEqualTo(tasks);
      for (String host : swarm.names()) {
        assertThat(swarm.daemon(host).dataFolder().resolve("migration")).doesNotExist();
        assertThat(swarm.machine(host).folder().resolve("docker/swarm.skep")).doesNotExist();
        assertThat(swarm.run(host, "back", "--yes").err()).contains("there is no way back");
      }
      Path key = swarm.daemon("m1").dataFolder().resolve("migration.key");
      swarm
          .daemon("m1")
          .skep("import-swarm", "--from=" + swarm.file(), "--key=" + key, "--service=seed", "--yes")
          .orThrow();
      await().until(() -> skep.ok("service", "ps", "seed").contains("Complete"));
    }
  }

  @Test
  void theWayBackFollowsAMovedSlotAndStartsItOnceItsHostIsBack() throws Exception {
    try (MovingSwarm swarm = new MovingSwarm(List.of("m1", "w1"))) {
      swarm.start();
      deployShop(swarm, "m1");
      swarm.plan();
      swarm.move();
      String moved =
          "-d --label-add=io.skep.data.move=freely --constraint-add=node.hostname==w1 db";
      swarm.skep().ok(("service update " + moved).split(" ", -1));
      await().until(() -> swarm.slots("db"), List.of("1@w1")::equals);
      await()
          .until(
              () -> swarm.skep().ok("service", "ps", "db"),
              it -> it.matches("(?s).* w1 +Running +Running.*"));

      assertThat(swarm.run("m1", "back", "--yes", "--without=w1").orThrow())
          .contains("db has fewer replicas than before", "run this again");
      assertThat(swarm.docker().ok("service", "ls", "-f", "name=db", "--format={{.Replicas}}"))
          .endsWith("/0");
      swarm.run("w1", "back", "--yes").orThrow();
      swarm.run("m1", "back", "--yes").orThrow();
      await().until(() -> swarm.slots("db"), List.of("1@w1")::equals);
      assertThat(swarm.run("m1", "back", "--yes").out()).contains("This host is in Docker Swarm");
    }
  }

  /** A reboot in mid-move locked the new swarm with a key that nobody had seen. */
  @Test
  void autolockBeginsOnlyWhenItsKeyIsShown() throws Exception {
    try (MovingSwarm swarm = new MovingSwarm(List.of("m1", "w1"))) {
      swarm.start("--autolock");
      deployShop(swarm, "m1");
      swarm.plan();
      CompletableFuture<Void> worker =
          CompletableFuture.runAsync(
              () -> killAt(swarm.command("w1"), "has left Docker Swarm"),
              Thread::startVirtualThread);
      killAt(swarm.command("m1"), "Waiting for w1 to join");
      worker.join();
      swarm.daemon("m1").kill9();
      swarm.daemon("m1").restart();

      CompletableFuture<Ran> joined = later(swarm.command("w1"));
      String said = Ran.of(MovingSwarm.LIMIT, swarm.command("m1")).orThrow();
      joined.join().orThrow();
      assertThat(said).contains("must keep: " + swarm.skep().ok("swarm", "unlock-key", "-q"));
      assertThat(said).contains("SWMKEY-1-");

      // A locked manager cannot say whether a slot has newer data on another host.
      swarm.daemon("m1").kill9();
      swarm.daemon("m1").restart();
      String running = swarm.engine("m1").ok("ps", "-q");
      Ran refused = swarm.run("m1", "back", "--yes", "--without=w1");
      assertThat(refused.exit()).isEqualTo(1);
      assertThat(refused.err()).contains("cannot read where the slots have their data", "--force");
      assertThat(swarm.engine("m1").ok("ps", "-q")).isNotEmpty().isEqualTo(running);
      killAt(
          swarm.migrate("m1", List.of("back", "--yes", "--force", "--without=w1")),
          "has left Skep");
      assertThat(swarm.engine("m1").ok("ps", "-q", "--filter=name=db")).isEmpty();
    }
  }

  /** The import told to copy this database after its host had moved, when its spec was gone. */
  @Test
  void hostByHostKeepsTheDatabaseOfTheLastManager() throws Exception {
    try (MovingSwarm swarm = new MovingSwarm(List.of("m1", "w1"))) {
      swarm.start();
      Path secrets = deployShop(swarm, "m1");
      swarm.updateNode("w1", "--availability=drain");
      await().until(() -> swarm.engine("w1").ok("ps", "-q").isEmpty());
      swarm.engine("w1").ok("swarm", "leave");
      DockerCli skep = swarm.daemon("w1").docker();
      skep.ok("swarm", "init", "--advertise-addr", swarm.address("w1"));
      String from = "--from=" + swarm.machine("m1").engineUri();
      assertThat(
              swarm
                  .daemon("w1")
                  .skep("import-swarm", from, "--secrets=" + secrets, "--yes")
                  .orThrow())
          .contains("it is the last manager")
          .containsPattern("create +service +db +stays with its data on m1");
      await()
          .until(
              () ->
                  skep.ok("service", "ps", "--no-trunc", "web").contains("waiting for service db"));

      swarm.docker().ok("swarm", "leave", "--force");
      assertThat(swarm.daemon("w1").skep("import-swarm", from).err())
          .contains("is no manager of a Docker Swarm");
      swarm.skep().join(skep, "worker", swarm.address("w1"));
      assertThat(page(swarm, "w1")).isEqualTo("row row 68 00 ff 0a");
      assertThat(swarm.slots("db")).containsExactly("1@m1");
    }
  }

  /** Starts a database on a host without tying it there, and its clients; returns their secrets. */
  private static Path deployShop(MovingSwarm swarm, String host) throws IOException {
    DockerCli docker = swarm.docker();
    Path secrets = Files.createDirectories(swarm.machine("m1").folder().resolve("secrets"));
    Files.write(secrets.resolve("word"), new byte[] {'h', 0, -1, '\n'});
    docker.ok("secret", "create", "word", secrets + "/word");
    docker.ok("network", "create", "--driver=overlay", "--attachable", "back");
    String there = "node.hostname==" + host;
    create(
        docker,
        "db",
        "--network=back --mount=src=data,dst=/data --health-cmd=ls\t/tmp/up --health-interval=1s --health-start-period=1m --constraint="
            + there,
        WRITE + "sleep 3; (sleep 1; touch /tmp/up) & exec httpd -f -h /data");
    await().until(() -> docker.ok("service", "ls", "--format={{.Replicas}}").equals("1/1"));
    docker.ok("service", "update", "-d", "--constraint-rm=" + there, "db");
    create(
        docker,
        "web",
        "--network=back --mode=global --secret=word --publish=mode=host,published=8080,target=80",
        CLIENT);
    swarm.names().forEach(name -> page(swarm, name));
    return secrets;
  }

  private static void create(DockerCli docker, String name, String options, String script) {
    String create =
        "service create -d --no-resolve-image --init --endpoint-mode=dnsrr --name=%s %s busybox sh -c"
            .formatted(name, options);
    List<String> arguments = new ArrayList<>(List.of(create.split(" ", -1)));
    arguments.add(script);
    docker.ok(arguments.toArray(String[]::new));
  }

  private static String page(MovingSwarm swarm, String host) {
    return await()
        .until(
            () -> swarm.fromOutside("curl -sm 2 " + swarm.address(host) + ":8080").out().strip(),
            text -> !text.isEmpty())
        .replaceAll("\\s+", " ");
  }

  private static String settings(DockerCli api) {
    return api.ok(
            "info",
            "-f",
            "{{with .Swarm.Cluster}}{{.ID}} {{.DefaultAddrPool}} {{json .Spec.Orchestration}}{{end}}")
        + api.ok(
            "network",
            "inspect",
            "-f",
            "{{range .IPAM.Config}}{{.Subnet}}{{end}}",
            "ingress",
            "back");
  }

  private static String nodes(DockerCli api) {
    String format =
        "{{.Description.Hostname}} {{.Spec.Role}} {{.Spec.Availability}} {{.Spec.Labels}}";
    return api.lines("node", "ls", "-q").stream()
        .map(id -> api.ok("node", "inspect", "-f", format, id))
        .sorted()
        .collect(Collectors.joining("\n"));
  }

  private static CompletableFuture<Ran> later(ProcessBuilder command) {
    return CompletableFuture.supplyAsync(
        () -> Ran.of(MovingSwarm.LIMIT, command), Thread::startVirtualThread);
  }

  /** Kills a command as soon as it has printed these words. */
  private static void killAt(ProcessBuilder command, String words) {
    try {
      Process process = command.redirectErrorStream(true).start();
      List<String> said = new ArrayList<>();
      try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
        boolean found = lines.lines().anyMatch(line -> said.add(line) && line.contains(words));
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        await().until(() -> !process.isAlive());
        assertThat(found).as("'%s' in %s", words, said).isTrue();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
