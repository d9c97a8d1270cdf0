package io.skep.multijvm.careless;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Steps that form a swarm, back it up, restore it, and replace its nodes. */
final class SwarmSteps {
  static final List<Action> ACTIONS =
      List.of(
          new Action(
              "start-swarm 1|3 named|named|named|anonymous", 8, (_, _) -> true, SwarmSteps::start),
          new Action(
              "back-up-swarm",
              6,
              (round, _) -> round.status().exists() && round.swarm.isAllUp(),
              (round, _) -> backUp(round)),
          new Action(
              "restore-swarm",
              4,
              (round, _) -> round.backup.isPresent() && round.swarm.isAllUp(),
              (round, _) -> restore(round)),
          new Action(
              "reinstall " + Action.HOST + " keep-volumes|erase-volumes",
              5,
              (round, step) ->
                  round.swarm.isIntact() && !round.swarm.isOnlyManager(round.host(step)),
              SwarmSteps::reinstall));

  private SwarmSteps() {}

  private static void start(Round round, Step step) {
    round.swarm.reset(Integer.parseInt(step.argument(0)));
    round.swarm.form(Socket.SKEP);
    round.hasNamedVolume = step.argument(1).equals("named");
    round.phase = Round.Phase.CREATED;
  }

  private static void backUp(Round round) {
    Host manager = round.swarm.manager();
    Path file = manager.folder().resolve("backup.age");
    Path key = manager.write("backup.key", round.skep("backup " + file).orThrow());
    round.backup = Optional.of(new Round.Backup(file, key, round.laws.losses()));
  }

  /** All managers lose their state. Follows "Restore after losing all managers" in the manual. */
  private static void restore(Round round) {
    Swarm swarm = round.swarm;
    Round.Backup backup = round.backup.orElseThrow();
    Host first = swarm.first();
    List<String> lost = swarm.managers().stream().map(swarm::nodeId).toList();
    swarm.managers().forEach(host -> host.daemon().kill9());
    swarm.managers().forEach(Host::eraseSkep);
    round
        .skep(
            "restore %s --key-file %s --to %s --advertise-addr %s --take-over --yes"
                .formatted(
                    backup.file(),
                    backup.key(),
                    first.daemon().dataFolder(),
                    first.machine().address()))
        .orThrow();
    if (backup.losses() != round.laws.losses()) {
      round.laws.allowLoss(); // the backup names a database that the slot has since left
    }
    first.daemon().restart();
    swarm.awaitReady(first);
    for (Host host : swarm.managers().subList(1, lost.size())) {
      host.daemon().restart();
      swarm.join(host, first, Socket.SKEP);
    }
    swarm.hosts().forEach(swarm::awaitReady);
    lost.forEach(id -> removeNode(round, id));
    forgetOldNodes(round);
  }

  /** Removes a host's node, and lets the host join again under its name and address. */
  private static void reinstall(Round round, Step step) {
    Host host = round.host(step);
    String id = round.swarm.nodeId(host);
    host.powerOff();
    removeNode(round, id);
    Host manager = round.swarm.manager();
    if (step.argument(1).equals("erase-volumes")) {
      host.eraseAll();
      round.laws.allowRemoval(copy -> copy.host().equals(host));
    } else {
      host.eraseSkep();
    }
    host.powerOn();
    round.swarm.join(host, manager, Socket.SKEP);
    forgetOldNodes(round);
  }

  private static void removeNode(Round round, String id) {
    Waits.until(
        "node " + id + " is removed",
        () -> {
          Optional<JsonNode> node =
              round
                  .swarm
                  .manager()
                  .get(Socket.SKEP, "/nodes")
                  .valueStream()
                  .filter(it -> it.path("ID").asText().equals(id))
                  .findFirst();
          if (node.isPresent()) {
            boolean isManager = node.get().at("/Spec/Role").asText().equals("manager");
            round.docker(isManager ? "node demote " + id : "node rm --force " + id);
          }
          return node.isEmpty();
        });
  }

  /** The backup lacks the new nodes, and the way back to Docker Swarm went with Skep's state. */
  private static void forgetOldNodes(Round round) {
    round.backup = Optional.empty();
    round.phase = Round.Phase.CREATED;
  }
}
