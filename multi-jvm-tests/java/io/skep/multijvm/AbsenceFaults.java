package io.skep.multijvm;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.multijvm.traffic.Attempt.Way;
import io.skep.multijvm.traffic.Excuse;
import io.skep.testbed.Standstill;
import java.util.List;
import java.util.Set;

/** Faults in which a host stays up, but its daemon or its engine cannot report on its tasks. */
final class AbsenceFaults {
  /** How long a daemon or an engine is away while all containers serve. */
  private static final long SERVING_MILLIS = 6_000;

  private static final Set<Way> NAMES = Set.of(Way.NAME);
  private static final Set<Way> FROM_CONTAINER = Set.of(Way.NAME, Way.VIRTUAL_IP);

  private AbsenceFaults() {}

  static void daemonRestarts(NetworkRound round, Member host) {
    Set<String> before = round.tasks();
    round.excused(
        NAMES,
        Set.of(host.name()),
        () -> {
          host.stop();
          round.lasts(SERVING_MILLIS);
          host.start();
          round.awaitWell();
        });
    if (!round.tasks().equals(before)) {
      throw new AssertionError("the restart of " + host.name() + " has replaced tasks");
    }
  }

  /** The node stops and starts within its daemon, so no stand-in process takes over. */
  static void roleChanges(NetworkRound round, Member worker) {
    for (boolean manages : List.of(true, false)) {
      round.order("node", manages ? "promote" : "demote", worker.name());
      NetworkRound.await(
          "the new role",
          () -> {
            JsonNode info = round.swarm().api(worker).get("/info").ok().path("Swarm");
            return info.path("LocalNodeState").asText().equals("active")
                && info.path("ControlAvailable").asBoolean() == manages;
          });
      round.awaitWell();
      round.lasts(SERVING_MILLIS);
    }
  }

  static void daemonAndEngineStop(NetworkRound round, Member host) {
    Set<String> task = round.tasksOn(host);
    round.excused(
        FROM_CONTAINER,
        Set.of(host.name()),
        () -> {
          host.stop();
          round.loses(task, () -> beginEngineStop(host), () -> heal(round, host));
        });
  }

  static void daemonAndTaskDie(NetworkRound round, Member host) {
    Set<String> task = round.tasksOn(host);
    String pid = pidOfTask(host);
    round.excused(
        NAMES,
        Set.of(host.name()),
        () -> {
          host.kill();
          round.lasts(SERVING_MILLIS);
        });
    round.loses(task, () -> kill(host, pid), () -> heal(round, host));
  }

  static void rebootWithoutDaemon(NetworkRound round, Member host) {
    Set<String> task = round.tasksOn(host);
    round.excused(
        Excuse.ALL,
        Set.of(host.name()),
        () ->
            round.loses(
                task,
                () -> {
                  host.stop();
                  host.powerOff();
                  host.host().powerOn();
                },
                () -> heal(round, host)));
  }

  static void engineStops(NetworkRound round, Member host) {
    Set<String> task = round.tasksOn(host);
    round.excused(
        FROM_CONTAINER,
        Set.of(host.name()),
        () -> round.loses(task, () -> beginEngineStop(host), () -> heal(round, host)));
  }

  /** The engine comes back without live-restore, and so stops the remaining containers. */
  static void engineStopsLive(NetworkRound round, Member host) {
    Set<String> task = round.tasksOn(host);
    String pid = pidOfTask(host);
    String settings = host.host().folder() + "/empty.json";
    host.shell(
            "echo '{\"live-restore\":true}' >" + settings + "; kill -HUP $(cat /run/dockerd.pid)")
        .orThrow();
    NetworkRound.await(
        "live-restore",
        () -> host.host().docker().ok("info", "-f", "{{.LiveRestoreEnabled}}").equals("true"));
    host.host().stopEngine();
    round.lasts(SERVING_MILLIS);
    round.loses(task, () -> kill(host, pid), () -> heal(round, host));
  }

  static void engineHangs(NetworkRound round, Member host) {
    Set<String> task = round.tasksOn(host);
    String pid = pidOfTask(host);
    ProcessHandle engine = host.host().engineProcess().orElseThrow();
    Standstill.begin(engine);
    try {
      round.lasts(3 * SERVING_MILLIS);
      round.loses(task, () -> kill(host, pid), () -> {});
    } finally {
      Standstill.end(engine);
    }
  }

  /** The task ends at once, while the engine still waits for the client's container. */
  private static void beginEngineStop(Member host) {
    host.host().engineProcess().orElseThrow().destroy();
  }

  private static String pidOfTask(Member host) {
    String container = host.host().docker().ok("ps", "-qf", "name=" + NetworkClients.SERVICE);
    return host.host().docker().ok("inspect", "-f", "{{.State.Pid}}", container);
  }

  private static void kill(Member host, String pid) {
    host.shell("kill -9 " + pid).orThrow();
  }

  /** Starts what is missing. Only clients that use this host may notice. */
  private static void heal(NetworkRound round, Member host) {
    round.excused(
        Excuse.ALL,
        Set.of(host.name()),
        () -> {
          if (host.host().docker().run("version").exit() != 0) {
            NetworkRound.await("the engine's end", () -> host.host().engineProcess().isEmpty());
            host.host().startEngine();
          }
          if (!host.isAlive()) {
            host.start();
          }
          round.awaitWell();
        });
  }
}
