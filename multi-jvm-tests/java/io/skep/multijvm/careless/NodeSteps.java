package io.skep.multijvm.careless;

import java.util.List;
import java.util.function.Predicate;

/** Drains, kills, power cuts and boots. At most one host is off or lacks its disk at a time. */
final class NodeSteps {
  static final List<Action> ACTIONS =
      List.of(
          new Action(
              "drain " + Action.HOST + " docker|docker|plain|leave-data|move-data",
              20,
              (round, step) -> round.status().isActive(round.host(step)),
              NodeSteps::drain),
          new Action(
              "activate",
              70,
              (round, _) -> !drained(round).isEmpty(),
              (round, _) -> drained(round).forEach(host -> setAvailability(round, host, "active"))),
          new Action(
              "kill-task",
              14,
              (round, _) -> round.status().running().isPresent(),
              (round, _) -> killTask(round)),
          new Action("kill-daemon " + Action.HOST, 6, NodeSteps::isAllUp, NodeSteps::killDaemon),
          new Action("kill-engine " + Action.HOST, 4, NodeSteps::isAllUp, NodeSteps::killEngine),
          new Action(
              "reboot " + Action.HOST,
              4,
              NodeSteps::isAllUp,
              (round, step) -> reboot(round, round.host(step))),
          new Action(
              "power-cut " + Action.HOST,
              7,
              (round, step) ->
                  round.swarm.isIntact() && !round.swarm.isOnlyManager(round.host(step)),
              NodeSteps::cutPower),
          new Action(
              "power-on",
              70,
              (round, _) -> !round.swarm.isAllUp(),
              (round, _) -> reboot(round, find(round, host -> !host.isUp()))),
          new Action(
              "boot-without-disk " + Action.HOST,
              7,
              (round, _) -> round.swarm.isIntact(),
              (round, step) -> switchDisk(round, round.host(step))),
          new Action(
              "boot-with-disk",
              60,
              (round, _) -> round.swarm.isAllUp() && !round.swarm.isIntact(),
              (round, _) -> switchDisk(round, find(round, host -> !host.hasDataDisk()))));

  private NodeSteps() {}

  private static boolean isAllUp(Round round, Step unused) {
    return round.swarm.isAllUp();
  }

  private static Host find(Round round, Predicate<Host> condition) {
    return round.swarm.hosts().stream().filter(condition).findFirst().orElseThrow();
  }

  private static List<Host> drained(Round round) {
    return round.swarm.hosts().stream().filter(host -> !round.status().isActive(host)).toList();
  }

  private static void setAvailability(Round round, Host host, String availability) {
    round.docker("node update --availability " + availability + " " + host);
  }

  private static void drain(Round round, Step step) {
    Host host = round.host(step);
    switch (step.argument(1)) {
      case "docker" -> setAvailability(round, host, "drain");
      case "plain" -> round.skep("drain --yes --detach " + host);
      case "move-data" -> round.skep("drain --yes --move-data " + host);
      default -> {
        boolean leaves =
            host.equals(round.laws.dataHost()) && !round.status().policy().equals("never");
        if (round.skep("drain --yes --detach --leave-data " + host).exit() == 0 && leaves) {
          round.laws.allowLoss();
        }
      }
    }
  }

  private static void killTask(Round round) {
    Container container = round.status().running().orElseThrow();
    round.docker(container.host(), Socket.ENGINE, "kill " + container.id());
  }

  private static void killDaemon(Round round, Step step) {
    Host host = round.host(step);
    host.daemon().kill9();
    host.daemon().restart();
    round.swarm.awaitReady(host);
  }

  private static void killEngine(Round round, Step step) {
    Host host = round.host(step);
    host.machine().killEngine();
    host.machine().startEngine();
    round.swarm.awaitReady(host);
  }

  private static void cutPower(Round round, Step step) {
    Host host = round.host(step);
    host.powerOff();
    round.swarm.awaitDown(host);
  }

  static void reboot(Round round, Host host) {
    host.powerOff();
    host.powerOn();
    round.swarm.awaitReady(host);
  }

  private static void switchDisk(Round round, Host host) {
    host.powerOff();
    host.switchDataDisk();
    host.machine().powerOn();
    if (host.get(Socket.ENGINE, "/images/json").isEmpty()) {
      round.swarm.loadImages(host);
    }
    host.daemon().restart();
    round.swarm.awaitReady(host);
  }
}
