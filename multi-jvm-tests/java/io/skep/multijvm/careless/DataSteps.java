package io.skep.multijvm.careless;

import static io.skep.multijvm.careless.StackFile.SERVICE;

import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The commands of {@code skep data}. */
final class DataSteps {
  private static final String SLOT = SERVICE + ".1";
  private static final int SLOW_KILOBITS = 200;

  static final List<Action> ACTIONS =
      List.of(
          new Action(
              "move other|third",
              12,
              (round, _) -> round.status().exists(),
              (round, step) -> move(round, step, () -> {})),
          new Action(
              "move-and-prune other|third skep|engine",
              6,
              (round, _) -> round.status().running().isPresent(),
              DataSteps::moveAndPrune),
          new Action(
              "move-and-reboot other|third sender|receiver",
              2,
              (round, _) -> round.status().running().isPresent() && round.swarm.isAllUp(),
              DataSteps::moveAndReboot),
          new Action(
              "data-volumes",
              8,
              (round, _) -> round.status().hasDataCommands(),
              (round, _) -> round.skep("data volumes").orThrow()),
          new Action(
              "data-start-empty",
              50,
              (round, _) -> hasService(round) && round.status().reasonToWait().isPresent(),
              (round, _) -> startEmpty(round)),
          new Action(
              "data-return other|third|any|any",
              18,
              (round, _) -> hasService(round) && round.swarm.copies().size() > 1,
              DataSteps::returnToOlderCopy),
          new Action(
              "data-accept",
              30,
              (round, _) -> hasService(round) && round.laws.hasOpenLoss(),
              (round, _) -> accept(round)),
          new Action(
              "data-prune",
              12,
              (round, _) -> round.status().hasDataCommands(),
              (round, _) -> prune(round)),
          new Action(
              "data-policy never|5m|" + StackFile.SHORT_POLICY,
              8,
              (round, _) -> round.status().hasDataCommands(),
              (round, step) -> round.skep("data policy --yes " + step.argument(0))));

  private DataSteps() {}

  private static boolean hasService(Round round) {
    return round.status().hasDataCommands() && round.status().exists();
  }

  /** Moves the slot, and does something else once the task has stopped for the last pass. */
  private static void move(Round round, Step step, Runnable duringStop) {
    Host from = round.laws.dataHost();
    Host to = round.host(step);
    boolean pinned = round.status().isPinned();
    if (pinned) {
      round.docker("node update --label-add " + MigrationSteps.PIN + "=true " + to);
    }
    if (round.skep("data move --yes --detach " + SLOT + " --to " + to).exit() != 0) {
      return;
    }
    Waits.until(
        "the task has stopped",
        () -> from.databases().stream().noneMatch(Container::isTask) || hasEnded(round));
    duringStop.run();
    Waits.until("the move has ended", () -> hasEnded(round));
    if (pinned && phase(round).equals("done")) {
      round.docker("node update --label-rm " + MigrationSteps.PIN + " " + from);
    }
  }

  private static String phase(Round round) {
    return round
        .swarm
        .manager()
        .get(Socket.SKEP, "/skep/v1/moves/" + SERVICE)
        .path("phase")
        .asText();
  }

  private static boolean hasEnded(Round round) {
    return phase(round).matches("done|failed|cancelled");
  }

  /** The new host has the copy of the first pass, so even the engine's prune leaves one. */
  private static void moveAndPrune(Round round, Step step) {
    Host from = round.laws.dataHost();
    Host to = round.host(step);
    Socket socket = Socket.named(step.argument(1));
    Optional<Copy> source = round.laws.currentCopy();
    if (socket == Socket.ENGINE) {
      round.laws.allowRemoval(
          copy -> copy.host().equals(from) && !source.equals(Optional.of(copy)));
    }
    move(
        round,
        step,
        () -> {
          round.swarm.lan().slow(to.name(), SLOW_KILOBITS);
          try {
            // The API is quicker than the client. In its version, a prune takes named volumes.
            from.api(socket).send("POST", "/containers/prune", "");
            from.api(socket).send("POST", "/volumes/prune", "");
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          } finally {
            round.swarm.lan().heal();
          }
        });
  }

  private static void moveAndReboot(Round round, Step step) {
    Host host = step.argument(1).equals("sender") ? round.laws.dataHost() : round.host(step);
    move(round, step, () -> NodeSteps.reboot(round, host));
  }

  private static void startEmpty(Round round) {
    if (round.skep("data start-empty --yes " + SLOT).exit() == 0) {
      round.laws.allowLoss();
      Waits.within(
          Duration.ofSeconds(10),
          () -> round.swarm.databases().stream().anyMatch(Container::isTask));
    }
  }

  private static void returnToOlderCopy(Round round, Step step) {
    String to = step.argument(0).equals("any") ? "" : " --to " + round.host(step);
    List<Container> before = round.status().taskContainers();
    List<Copy> named = to.isEmpty() ? List.of() : round.host(step).copies();
    Ran ran = round.skep("data return --yes " + SLOT + to);
    if (ran.exit() == 0) {
      round.laws.allowOlderCopy(ran.out().contains("no record of a copy") ? named : List.of());
      Waits.until(
          "the task has left its copy",
          () -> round.swarm.databases().stream().noneMatch(before::contains));
    }
  }

  private static void accept(Round round) {
    if (round.skep("data accept --yes " + SERVICE).exit() == 0) {
      round.laws.acceptLoss();
    }
  }

  /** The command shows what would be lost and asks, so it may take all but the current copy. */
  private static void prune(Round round) {
    Optional<Copy> current =
        round.laws.currentCopy().filter(it -> it.volume().equals(round.laws.volume()));
    List<Copy> before = round.swarm.copies();
    Ran ran = round.skep("data prune --yes");
    round.laws.allowRemoval(copy -> !current.equals(Optional.of(copy)));
    if (ran.exit() == 0 && !round.swarm.copies().containsAll(before)) {
      round.laws.acceptLoss();
    }
  }
}
