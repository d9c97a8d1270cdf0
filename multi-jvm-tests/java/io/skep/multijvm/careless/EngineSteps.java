package io.skep.multijvm.careless;

import io.skep.testbed.ComposeTools;
import io.skep.testbed.Ran;
import java.nio.file.Path;
import java.util.List;

/** Commands for one host's containers and volumes: prunes, Compose and scripts. */
final class EngineSteps {
  /** From this version of the API on, a prune takes named volumes only with {@code --all}. */
  private static final int ALL_FLAG_MINOR_VERSION = 42;

  static final List<Action> ACTIONS =
      List.of(
          new Action(
              "prune "
                  + Action.HOST
                  + " skep|skep|engine containers|volumes|system|networks|images|all|all|all",
              70,
              EngineSteps::isUp,
              EngineSteps::prune),
          new Action(
              "volume-rm " + Action.HOST + " skep|engine",
              14,
              EngineSteps::isUp,
              EngineSteps::removeVolume),
          new Action("compose-up " + Action.HOST, 12, EngineSteps::isUp, EngineSteps::composeUp),
          new Action(
              "compose-down",
              90,
              (round, _) -> !round.status().plainContainers().isEmpty(),
              (round, _) ->
                  compose(round, round.status().plainContainers().getFirst().host(), "down")),
          new Action(
              "backup-script " + Action.HOST + " skep|engine",
              20,
              EngineSteps::isUp,
              EngineSteps::runBackupScript),
          new Action(
              "skep-run",
              8,
              // As the manual says, the command gets none of the slot's anonymous volumes.
              (round, _) -> round.hasNamedVolume && round.status().running().isPresent(),
              (round, _) -> runBeside(round)),
          new Action(
              "second-writer",
              1,
              (round, _) -> round.status().running().isPresent(),
              (round, _) -> startSecondWriter(round)));

  private EngineSteps() {}

  private static boolean isUp(Round round, Step step) {
    return round.host(step).isUp();
  }

  private static void prune(Round round, Step step) {
    Host host = round.host(step);
    Socket socket = Socket.named(step.argument(1));
    String kind = step.argument(2);
    boolean hasAllFlag = minorVersion(host, socket) >= ALL_FLAG_MINOR_VERSION;
    switch (kind) {
      case "system" -> round.docker(host, socket, "system prune -f --volumes");
      case "all" -> {
        round.docker(host, socket, "container prune -f");
        round.docker(host, socket, hasAllFlag ? "volume prune -af" : "volume prune -f");
      }
      default -> round.docker(host, socket, kind.replaceAll("s$", " prune -f"));
    }
    boolean takesNamed = kind.equals("all") || (!hasAllFlag && kind.matches("volumes|system"));
    if (!round.status().exists() || (socket == Socket.ENGINE && takesNamed)) {
      round.laws.allowRemoval(copy -> copy.host().equals(host));
    }
    round.laws.blamePrune();
  }

  private static int minorVersion(Host host, Socket socket) {
    String version = host.get(socket, "/version").path("ApiVersion").asText();
    return Integer.parseInt(version.substring("1.".length()));
  }

  private static void removeVolume(Round round, Step step) {
    Host host = round.host(step);
    Socket socket = Socket.named(step.argument(1));
    String volume = round.laws.volume();
    round.docker(host, socket, "container prune -f");
    round.docker(host, socket, "volume rm " + volume);
    round.laws.allowRemoval(copy -> copy.host().equals(host) && copy.volume().equals(volume));
  }

  private static void composeUp(Round round, Step step) {
    Host host = round.host(step);
    boolean refills =
        round.hasNamedVolume
            && host.equals(round.laws.dataHost())
            && round.laws.currentCopy().filter(Copy::isReachable).isEmpty();
    if (compose(round, host, "up", "-d").exit() != 0) {
      return;
    }
    if (refills) {
      round.laws.allowLoss(); // filling a new volume of the old name is how people restore data
    }
    for (Container container : host.databases()) {
      // A step that interrupts initdb would leave files on which no database starts.
      try (Session session = new Session(container)) {
        Waits.until("Compose's database answers", () -> session.isReady() || !session.isOpen());
      }
    }
  }

  private static Ran compose(Round round, Host host, String... arguments) {
    Path file = StackFile.plain(round.hasNamedVolume, StackFile.OWNER).write(host, 0);
    String program = ComposeTools.directory().resolve("docker-compose").toString();
    ProcessBuilder compose = new ProcessBuilder(program, "-f", file.toString());
    compose.command().addAll(List.of(arguments));
    compose.environment().put("DOCKER_HOST", host.daemon().uri().toString());
    compose.environment().put("DOCKER_CONFIG", host.folder().resolve("client").toString());
    return round.run(compose);
  }

  /** On a host without the volume, the engine creates an empty one of that name. */
  private static void runBackupScript(Round round, Step step) {
    Host host = round.host(step);
    Ran ran =
        round.docker(
            host,
            Socket.named(step.argument(1)),
            "run --rm --network none -v %s:/data busybox du -s /data/."
                .formatted(round.laws.volume()));
    boolean hasData =
        round
            .laws
            .currentCopy()
            .filter(it -> it.host().equals(host) && it.isReachable())
            .isPresent();
    if (hasData && !ran.out().contains("/data")) {
      throw Law.SCRIPTS_WORK.broken(ran.toString());
    }
  }

  private static void runBeside(Round round) {
    Ran ran = round.skep("run -n " + StackFile.SERVICE + " -- ls /var/lib/postgresql/data");
    if (!ran.out().contains("PG_VERSION")) {
      throw Law.SCRIPTS_WORK.broken(ran.toString());
    }
  }

  /** Skep cannot prevent this, and has to report it. It ruins the database, so the round ends. */
  private static void startSecondWriter(Round round) {
    Container task = round.status().running().orElseThrow();
    round
        .docker(
            task.host(),
            Socket.ENGINE,
            "run -d --network none -v %s:/var/lib/postgresql/data %s %s"
                .formatted(task.volume(), Swarm.IMAGE, StackFile.COMMAND))
        .orThrow();
    round.laws.checkReported("writer", "a second database runs on the task's volume");
    round.phase = Round.Phase.ENDED;
  }
}
