package io.skep.multijvm.stacks;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code skep migrate back} returns no database to an empty volume, in any order of the hosts. */
@EngineTest
@Tag("exhaustive")
final class ReturnWithDataTest {

  /** Longer than Skep takes to find a node down, and to start a {@link #IMPATIENT} slot empty. */
  private static final Duration DELAY = Duration.ofSeconds(40);

  private static final String IMPATIENT =
      "service update -d --label-rm=io.skep.data.on --label-add=io.skep.data.move=2s db";

  @Test
  void aMoveAgainstTheSavedConstraintIsRefusedWhileTheDatabaseRuns() {
    try (MovingSwarm swarm = new MovingSwarm(List.of("m1", "w1"))) {
      swarm.start();
      createDatabase(swarm, "db", "w1", "--constraint=node.labels.storage==true");
      migrate(swarm);
      run(swarm.skep(), "node update --label-add=storage=true m1");
      skep(swarm, "data move --yes db.1 --to m1");
      run(swarm.skep(), "node update --label-rm=storage w1");
      awaitData(swarm, "db", "m1");

      CompletableFuture<Ran> worker = backLater(swarm, "w1");
      List<String> running = swarm.containers("db");
      assertThat(swarm.run("m1", "back", "--dry-run").out()).contains("refused: db.1");
      Ran refused = swarm.run("m1", "back", "--yes");
      assertThat(refused.exit()).isEqualTo(1);
      assertThat(refused.out()).contains("node.labels.storage==true", "allow it on w1");
      assertThat(swarm.containers("db")).isEqualTo(running);

      run(swarm.skep(), "node update --label-add=storage=true w1");
      skep(swarm, advice(refused, "data move") + " --yes");
      swarm.run("m1", "back", "--yes").orThrow();
      worker.join().orThrow();
      awaitData(swarm, "db", "w1");
    }
  }

  @Test
  void aWorkerThatGoesFirstKeepsItsDatabaseAndAnEmptyStartIsNotFollowed() {
    try (MovingSwarm swarm = new MovingSwarm(List.of("m1", "w1"))) {
      swarm.start();
      createDatabase(swarm, "db", "w1", "--constraint=node.hostname==w1");
      run(swarm.docker(), "service update -d --constraint-rm=node.hostname==w1 db");
      migrate(swarm);
      run(swarm.skep(), IMPATIENT);

      CompletableFuture<Ran> worker = backLater(swarm, "w1");
      awaitSteady(swarm, List.of("1@w1"));

      run(swarm.skep(), "node update --availability=drain w1");
      await().until(() -> swarm.slots("db"), List.of("1@m1")::equals);
      run(swarm.skep(), "node update --availability=active w1");
      Ran refused = swarm.run("m1", "back", "--yes");
      assertThat(refused.exit()).isEqualTo(1);
      assertThat(refused.out()).contains("db.1 has started on m1 without the data");

      skep(swarm, advice(refused, "data return") + " --yes");
      awaitData(swarm, "db", "w1");
      swarm.run("m1", "back", "--yes").orThrow();
      worker.join().orThrow();
      awaitData(swarm, "db", "w1");
    }
  }

  @Test
  void theManagersThatStayDoNotStartTheFirstManagersDatabaseEmpty() {
    try (MovingSwarm swarm = new MovingSwarm(List.of("m1", "m2", "m3"))) {
      swarm.start();
      createDatabase(swarm, "db", "m1", "--constraint=node.hostname==m1");
      run(swarm.docker(), "service update -d --constraint-rm=node.hostname==m1 db");
      migrate(swarm);
      run(swarm.skep(), IMPATIENT);

      CompletableFuture<Ran> first = backLater(swarm, "m1");
      await().until(() -> swarm.slots("db").isEmpty());
      awaitSteady(swarm, List.of());
      List.of(first, backLater(swarm, "m2"), backLater(swarm, "m3"))
          .forEach(command -> command.join().orThrow());
      awaitData(swarm, "db", "m1");
    }
  }

  @Test
  void theRecordsAreFollowedWithoutAQuorum() {
    try (MovingSwarm swarm = new MovingSwarm(List.of("m1", "m2"))) {
      swarm.start();
      createDatabase(swarm, "db", "m2", "--constraint=node.hostname==m2");
      run(swarm.docker(), "service update -d --constraint-rm=node.hostname==m2 db");
      migrate(swarm);
      skep(swarm, "data move --yes db.1 --to m1");
      awaitData(swarm, "db", "m1");
      swarm.daemon("m2").kill9();

      CompletableFuture<Ran> first = backLater(swarm, "m1");
      await().until(() -> first.isDone() || swarm.slots("db").isEmpty());
      swarm.daemon("m2").restart();
      CompletableFuture<Ran> second = backLater(swarm, "m2");
      assertThat(first.join().orThrow()).contains("cannot pause Skep's nodes");
      second.join().orThrow();
      awaitData(swarm, "db", "m1");
    }
  }

  /** Docker Swarm excludes the new host of db by a constraint, and that of kv by a taken port. */
  @Test
  void slotsThatDockerSwarmCannotPlaceStayStoppedUntilItCan() {
    try (MovingSwarm swarm = new MovingSwarm(List.of("m1", "w1"))) {
      swarm.start();
      String port = "--publish=mode=host,published=9000,target=80";
      run(
          swarm.docker(),
          "service create -d --no-resolve-image --init --name=web --constraint=node.hostname==m1 "
              + port
              + " busybox sleep 9999");
      await().until(() -> swarm.slots("web"), List.of("1@m1")::equals);
      createDatabase(swarm, "db", "w1", "--constraint=node.labels.storage==true");
      createDatabase(swarm, "kv", "w1", port);
      migrate(swarm);
      run(swarm.skep(), "service rm web");
      run(swarm.skep(), "node update --label-add=storage=true m1");
      await().until(() -> swarm.slots("web").isEmpty());
      skep(swarm, "data move --yes db.1 --to m1");
      skep(swarm, "data move --yes kv.1 --to m1");

      CompletableFuture<Ran> worker = backLater(swarm, "w1");
      assertThat(swarm.run("m1", "back", "--yes", "--force").orThrow())
          .contains("db has fewer replicas", "kv has fewer replicas", "run this again");
      worker.join().orThrow();
      assertThat(swarm.docker().lines("service", "ls", "--format={{.Name}} {{.Replicas}}"))
          .contains("db 0/0", "kv 0/0");
      assertThat(swarm.docker().lines("node", "ls", "--format={{.Availability}}"))
          .containsOnly("Active");

      swarm.updateNode("m1", "--label-add=storage=true");
      run(swarm.docker(), "service rm web");
      swarm.run("m1", "back", "--yes").orThrow();
      awaitData(swarm, "db", "m1");
      awaitData(swarm, "kv", "m1");
    }
  }

  /** Starts a service with a volume, and writes a row that no later task writes again. */
  private static void createDatabase(MovingSwarm swarm, String name, String host, String option) {
    run(
        swarm.docker(),
        "service create -d --no-resolve-image --init --name=%s --mount=src=%s,dst=/data %s"
                .formatted(name, name, option)
            + " busybox httpd -f -h /data");
    await().until(() -> swarm.slots(name), List.of("1@" + host)::equals);
    swarm.in(swarm.containers(name).getFirst(), "echo row >/data/rows").orThrow();
  }

  private static void migrate(MovingSwarm swarm) {
    swarm.plan();
    swarm.move();
  }

  private static void awaitData(MovingSwarm swarm, String service, String host) {
    await().until(() -> swarm.slots(service), List.of("1@" + host)::equals);
    assertThat(swarm.in(swarm.containers(service).getFirst(), "cat /data/rows").orThrow())
        .contains("row");
  }

  private static void awaitSteady(MovingSwarm swarm, List<String> slots) {
    await().during(DELAY).until(() -> swarm.slots("db"), slots::equals);
  }

  private static CompletableFuture<Ran> backLater(MovingSwarm swarm, String host) {
    return CompletableFuture.supplyAsync(
        () -> swarm.run(host, "back", "--yes"), Thread::startVirtualThread);
  }

  /** Returns the arguments of a command that a refusal names. */
  private static String advice(Ran refused, String command) {
    Matcher named = Pattern.compile("'skep (" + command + "[^']*)'").matcher(refused.out());
    assertThat(named.find()).as(refused.out()).isTrue();
    return named.group(1);
  }

  private static void skep(MovingSwarm swarm, String arguments) {
    swarm.daemon("m1").skep(arguments.split(" ", -1)).orThrow();
  }

  private static void run(DockerCli docker, String arguments) {
    docker.ok(arguments.split(" ", -1));
  }
}
