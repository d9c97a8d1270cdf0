package io.skep.multijvm.careless;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The migration from a Docker Swarm of one manager and two workers, and the way back. */
final class MigrationSteps {
  /** The node label to which the database may be constrained in Docker Swarm. */
  static final String PIN = "db";

  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(5);

  /** How much later the manager runs its command. A node is down and its short policy over. */
  private static final Duration MANAGER_DELAY = Duration.ofSeconds(20);

  static final List<Action> ACTIONS =
      List.of(
          new Action("start-migrated free|pinned", 2, (_, _) -> true, MigrationSteps::migrate),
          new Action(
              "migrate-back together|workers-first",
              16,
              (round, _) ->
                  round.phase == Round.Phase.MIGRATED
                      && round.swarm.isIntact()
                      && round.status().running().isPresent()
                      && !round.laws.hasOpenLoss(),
              MigrationSteps::goBack));

  private MigrationSteps() {}

  private static void migrate(Round round, Step step) {
    Swarm swarm = round.swarm;
    swarm.reset(1);
    swarm.form(Socket.ENGINE);
    deployOnWorker(round, step.argument(0).equals("pinned"));
    Path saved = swarm.first().folder().resolve("swarm.age");
    JsonNode plan =
        LocalDaemon.json(round.run(command(swarm.first(), "plan --json " + saved)).orThrow());
    Map<String, String> commands = new HashMap<>();
    for (JsonNode host : plan.path("hosts")) {
      String words = host.path("command").asText().replace("skep migrate ", "");
      commands.put(host.path("host").asText(), words + " --yes");
    }
    swarm.hosts().stream()
        .map(host -> start(host, commands.get(host.name())))
        .toList()
        .forEach(running -> round.note(running.join()).orThrow());
    round.laws.ask(Socket.SKEP);
    round.phase = Round.Phase.MIGRATED;
  }

  private static void deployOnWorker(Round round, boolean pinned) {
    Host manager = round.swarm.first();
    Host worker = round.swarm.hosts().get(1);
    Path file =
        round.write(new StackFile("stack", "none", "stop-first", true, StackFile.OWNER), manager);
    Path pin =
        manager.write(
            "pin.yaml",
            "services: {db: {deploy: {placement: {constraints: [node.labels.%s==true]}}}}"
                .formatted(PIN));
    inDockerSwarm(round, "node update --label-add " + PIN + "=true " + worker);
    inDockerSwarm(
        round,
        "stack deploy -d --resolve-image=never -c %s -c %s %s"
            .formatted(file, pin, StackFile.STACK));
    round.laws.ask(Socket.ENGINE);
    Waits.until("the database has rows", () -> !round.ledger.rows().isEmpty());
    if (!pinned) {
      inDockerSwarm(
          round,
          "service update -d --no-resolve-image --constraint-rm node.labels.%s==true %s"
              .formatted(PIN, StackFile.SERVICE));
    }
    round.laws.check();
  }

  private static void inDockerSwarm(Round round, String arguments) {
    round.docker(round.swarm.first(), Socket.ENGINE, arguments).orThrow();
  }

  /** Either the manager refuses while the database runs, or Docker Swarm runs it with all rows. */
  private static void goBack(Round round, Step step) {
    Swarm swarm = round.swarm;
    Host dataHost = round.laws.dataHost();
    List<CompletableFuture<Ran>> workers =
        swarm.hosts().stream().skip(1).map(host -> start(host, "back --yes")).toList();
    if (step.argument(0).equals("workers-first")) {
      Waits.within(
          MANAGER_DELAY,
          () ->
              swarm.databases().stream()
                  .anyMatch(
                      it ->
                          it.isTask()
                              && !it.host().equals(dataHost)
                              && round.clients.session(it).isPresent()));
    }
    Ran manager = round.note(start(swarm.first(), "back --yes").join());
    if (manager.exit() == 0) {
      workers.forEach(running -> round.note(running.join()));
      round.laws.ask(Socket.ENGINE);
    }
    boolean runs =
        Waits.within(
            Duration.ofSeconds(manager.exit() == 0 ? 60 : 5),
            () -> swarm.databases().stream().anyMatch(Container::isTask));
    if (!runs) {
      throw Law.RUNS_OR_SAYS_WHY.broken("the way back has stopped the database: " + manager);
    }
    round.laws.check();
    round.phase = Round.Phase.ENDED;
  }

  /** A command that still waits at the end of the round ends with its host. */
  private static CompletableFuture<Ran> start(Host host, String arguments) {
    return CompletableFuture.supplyAsync(
        () -> Ran.of(COMMAND_TIMEOUT, command(host, arguments)), Thread::startVirtualThread);
  }

  private static ProcessBuilder command(Host host, String arguments) {
    return host.skep(
        "migrate %s --engine %s --data-dir %s"
            .formatted(arguments, host.machine().engineUri(), host.daemon().dataFolder()));
  }
}
