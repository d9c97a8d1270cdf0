package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import io.skep.ca.Identity;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.model.UrlText;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Takes this host's Docker Engine out of Docker Swarm, and back in as the same node. Rejoining
 * needs no restart: the engine loads its restored state directory when asked to create or join a
 * swarm. {@code progress.awaitOrFail} waits until its function lists nothing more to wait for.
 */
record EngineMembership(ApiClient engine, SwarmDirectory swarmDir, Progress progress) {
  /** For tasks that Docker Swarm failed to stop. A worker cannot read a task's own grace period. */
  private static final int STOP_GRACE_SECONDS = 45;

  private static final int MAX_RESUME_ATTEMPTS = 3;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  JsonNode info() {
    return engine.get("/info").path("Swarm");
  }

  boolean isInSwarm() {
    return !info().path("LocalNodeState").asText().equals("inactive");
  }

  /** Backs up the engine's swarm directory, and leaves Docker Swarm. */
  void leave() throws IOException {
    if (isInSwarm()) {
      stopTasks();
      swarmDir.backUp();
    }
    progress.awaitOrFail(
        TIMEOUT,
        () -> {
          if (isInSwarm()) {
            engine.call(Method.POST, "/swarm/leave?force=1", "");
          }
          return List.of();
        });
  }

  private void stopTasks() {
    String filter = UrlText.encode("{\"label\":[\"" + StandaloneContainers.TASK_ID_LABEL + "\"]}");
    List<Thread> stops =
        engine
            .get("/containers/json?filters=" + filter)
            .valueStream()
            .map(it -> "/containers/" + it.path("Id").asText() + "/stop?t=" + STOP_GRACE_SECONDS)
            .map(path -> Thread.startVirtualThread(() -> callForError(Method.POST, path, "")))
            .toList();
    progress.awaitOrFail(
        TIMEOUT,
        () -> stops.stream().anyMatch(Thread::isAlive) ? List.of("tasks to stop") : List.of());
  }

  private String callForError(Method method, String path, String body) {
    try {
      engine.call(method, path, body);
      return "";
    } catch (CommandFailed e) {
      return String.valueOf(e.getMessage());
    }
  }

  /**
   * Waits until this host may leave Skep to return to Docker Swarm. The "first manager", which led
   * the migration, leaves first: it may refuse the return, and Skep would restart a departed host's
   * tasks on empty volumes. A worker also waits for a Docker Swarm manager, because an unresponsive
   * Skep may only be restarting.
   */
  void awaitTurnToReturn(HostRecord host) throws IOException {
    List<String> managers = swarmDir.managers();
    String rootCa = swarmDir.rootCertificate();
    boolean isManager = swarmDir.node().isManager();
    List<String> first = host.firstManager() == null ? managers : List.of(host.firstManager());
    progress.awaitOrFail(
        Progress.NO_TIMEOUT,
        () -> {
          List<String> inSkep = managersInSkep(isManager ? first : managers);
          if (isManager) {
            return inSkep.size() == first.size()
                ? List.of("'skep migrate back' on the first manager")
                : List.of();
          }
          return !inSkep.isEmpty()
                  || managers.stream().anyMatch(it -> ControlPort.parse(it).isManagerOf(rootCa))
              ? inSkep
              : List.of("a manager to be back in Docker Swarm");
        });
  }

  /**
   * Makes the engine load the backed-up swarm directory, and waits until it is active as the same
   * node. A manager needs a quorum for that, and a worker needs a leader.
   */
  void resume(HostRecord host) throws IOException {
    List<String> managers = swarmDir.managers();
    Identity node = swarmDir.node();
    for (int attempt = 1; !isActive(); attempt++) {
      CompletableFuture<String> loading = CompletableFuture.completedFuture("");
      if (!isInSwarm()) {
        // An engine that reaches Skep in place of its manager aborts, and deletes its directory.
        progress.awaitOrFail(Progress.NO_TIMEOUT, () -> managersInSkep(managers));
        if (!node.isManager()) {
          new EngineGossip(engine, progress).awaitManager(managers);
        }
        loading = load(host, managers);
      }
      CompletableFuture<String> loadError = loading;
      progress.awaitOrFail(
          Progress.NO_TIMEOUT,
          () ->
              isActive() || (loadError.isDone() && !isInSwarm())
                  ? List.of()
                  : List.of(waitReason()));
      if (!isInSwarm() && attempt == MAX_RESUME_ATTEMPTS) {
        throw new CommandFailed("the engine does not return to Docker Swarm: " + loadError.join());
      }
    }
    if (!info().path("NodeID").asText().equals(node.node().value())) {
      throw new CommandFailed(
          "the engine is in a swarm as another node (expected: in none, or node "
              + node.node()
              + ")");
    }
  }

  private boolean isActive() {
    return info().path("LocalNodeState").asText().equals("active");
  }

  private String waitReason() {
    return info().path("LocalNodeState").asText().equals("locked")
        ? "'docker swarm unlock' on this host, with Docker Swarm's key"
        : "Docker Swarm to have a leader, for which most of its managers must be back";
  }

  private static List<String> managersInSkep(List<String> managers) {
    return managers.stream()
        .map(ControlPort::parse)
        .filter(port -> port.fetchSkepRootCa().isPresent())
        .map(port -> "'skep migrate back' on " + port.host())
        .toList();
  }

  /** Restores the directory and starts init or join; the future has the error, or "". */
  private CompletableFuture<String> load(HostRecord host, List<String> managers)
      throws IOException {
    swarmDir.restore();
    if (swarmDir.isLocked()) {
      throw new CommandFailed(
          "Docker Swarm's state is back, but locked. Restart the engine, and run this again");
    }
    if (!new EngineGossip(engine, progress).isPortFree()) {
      throw new CommandFailed(
          "Docker Swarm's state is back, but port %d is taken. Restart the engine, and run this again"
              .formatted(EngineGossip.PORT));
    }
    ObjectNode request = swarmDir.addresses();
    boolean isManager = swarmDir.node().isManager();
    if (isManager) {
      JsonNode spec = host.membership().at("/Cluster/Spec"); // the saved Swarm section of /info
      request.put("AdvertiseAddr", advertiseAddress(host, request));
      request.put("DataPathPort", host.membership().at("/Cluster/DataPathPort").asLong());
      // The engine stores this counter, and would rotate the root CA if it changed.
      request
          .withObject("/Spec/CAConfig")
          .put("ForceRotate", spec.at("/CAConfig/ForceRotate").asLong());
    } else {
      managers.forEach(request.putArray("RemoteAddrs")::add);
    }
    String path = isManager ? "/swarm/init" : "/swarm/join";
    return CompletableFuture.supplyAsync(
        () -> callForError(Method.POST, path, request.toString()), Thread::startVirtualThread);
  }

  /** Returns the configured advertise address, or else the one that the engine had chosen. */
  static String advertiseAddress(HostRecord host, JsonNode addresses) {
    String configured = addresses.path("AdvertiseAddr").asText();
    return configured.isEmpty() ? host.membership().path("NodeAddr").asText() : configured;
  }
}
