package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.files.Directories;
import io.skep.model.UrlText;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Takes this host's engine out of Docker Swarm, and back in as the same node.
 *
 * <p>Leaving deletes the engine's directory {@code swarm}. Hard links keep its files, and with them
 * the last entries of the Raft log, which a copy could miss. The engine loads such a directory when
 * it is asked to create or join a swarm, so the way back needs no restart of the engine.
 *
 * @param root the engine's data directory
 * @param kept where the directory stays once the host has moved
 */
record EngineMembership(ApiClient engine, Path root, Path kept, Progress progress) {
  private static final String OPTIONS = "docker-state.json";
  private static final String CERTIFICATE = "certificates/swarm-node.crt";

  /** The grace of tasks that Docker Swarm could not stop. Their own is not known on a worker. */
  private static final int GRACE_SECONDS = 45;

  private static final int ATTEMPTS = 3;
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** Returns the section {@code Swarm} of the engine's info. */
  JsonNode info() {
    return engine.get("/info").path("Swarm");
  }

  boolean isInSwarm() {
    return !info().path("LocalNodeState").asText().equals("inactive");
  }

  private Path live() {
    return root.resolve("swarm");
  }

  private Path linked() {
    return root.resolve("swarm.skep");
  }

  private Path saved() {
    return Files.exists(kept) ? kept : linked();
  }

  /** Fails now if the directory could not be kept later, while the services are down. */
  void check() throws IOException {
    if (!isWhole(live())) {
      throw new CommandFailed(
          live() + " is not the engine's swarm directory (expected: to run as root on its host)");
    }
    link();
    Directories.delete(linked());
  }

  /** Keeps the engine's directory, and leaves Docker Swarm. */
  void leave() throws IOException {
    if (isInSwarm()) {
      stopTasks();
      link();
      if (!isWhole(linked())) {
        throw new CommandFailed("cannot keep " + live() + ", so the engine stays in Docker Swarm");
      }
    }
    progress.require(
        LIMIT,
        () -> {
          if (isInSwarm()) {
            engine.call(Method.POST, "/swarm/leave?force=1", "");
          }
          return List.of();
        });
  }

  private void stopTasks() {
    String filter = UrlText.encode("{\"label\":[\"" + PlainContainers.TASK + "\"]}");
    List<Thread> stops =
        engine
            .get("/containers/json?filters=" + filter)
            .valueStream()
            .map(it -> "/containers/" + it.path("Id").asText() + "/stop?t=" + GRACE_SECONDS)
            .map(path -> Thread.startVirtualThread(() -> tryTo(Method.POST, path, "")))
            .toList();
    progress.require(
        LIMIT,
        () -> stops.stream().anyMatch(Thread::isAlive) ? List.of("tasks to stop") : List.of());
  }

  private String tryTo(Method method, String path, String body) {
    try {
      engine.call(method, path, body);
      return "";
    } catch (CommandFailed e) {
      return String.valueOf(e.getMessage());
    }
  }

  /** Earlier links stay if the engine is already deleting the directory. */
  private void link() throws IOException {
    Path next = root.resolve("swarm.skep.new");
    Directories.delete(next);
    for (Path file : Directories.walk(live()).reversed()) {
      Path link = next.resolve(live().relativize(file));
      if (Files.isDirectory(file)) {
        Files.copy(file, link, StandardCopyOption.COPY_ATTRIBUTES);
      } else if (Files.isRegularFile(file)) {
        linkOrCopy(link, file);
      }
    }
    if (isWhole(next) && isWhole(live())) {
      Directories.delete(kept);
      Directories.delete(linked());
      Directories.move(next, linked());
    }
  }

  /** The directory may be a file system of its own. All tasks have ended, so its log is at rest. */
  private static void linkOrCopy(Path link, Path file) throws IOException {
    if (Files.getAttribute(file, "unix:dev")
        .equals(Files.getAttribute(Directories.parent(link), "unix:dev"))) {
      Files.createLink(link, file);
    } else {
      Files.copy(file, link, StandardCopyOption.COPY_ATTRIBUTES);
      Directories.sync(link);
    }
  }

  private static boolean isWhole(Path swarm) {
    return Files.exists(swarm.resolve(OPTIONS)) && Files.exists(swarm.resolve(CERTIFICATE));
  }

  /** Moves the kept directory to where the daemon can delete it. That may take a copy. */
  void putAway() throws IOException {
    if (Files.exists(linked()) && !Files.exists(kept)) {
      try {
        Directories.move(linked(), kept);
      } catch (AtomicMoveNotSupportedException otherDisk) {
        Path next = kept.resolveSibling(kept.getFileName() + ".new");
        Directories.delete(next);
        copy(linked(), next);
        Directories.move(next, kept);
      }
    }
    dropLinks();
  }

  void dropLinks() throws IOException {
    Directories.delete(linked());
  }

  private static void copy(Path from, Path to) throws IOException {
    Path options = from.resolve(OPTIONS);
    for (Path file : Directories.walk(from).reversed()) {
      Path copy = to.resolve(from.relativize(file));
      if (!file.equals(options) && !Files.isDirectory(copy)) {
        Files.copy(
            file, copy, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
        Directories.sync(copy);
      }
    }
    // Last, as an engine that starts takes this file as the sign of a swarm.
    Files.copy(options, to.resolve(OPTIONS), StandardCopyOption.REPLACE_EXISTING);
    Directories.sync(to.resolve(OPTIONS));
  }

  /** Returns the addresses with which the engine was in Docker Swarm, as fields of a request. */
  ObjectNode addresses() throws IOException {
    JsonNode options = ApiClient.JSON.readTree(saved().resolve(OPTIONS).toFile());
    ObjectNode request = ApiClient.JSON.createObjectNode();
    request.put("ListenAddr", options.path("ListenAddr").asText("0.0.0.0:2377"));
    request.put("AdvertiseAddr", options.path("AdvertiseAddr").asText());
    request.put("DataPathAddr", options.path("DataPathAddr").asText());
    return request;
  }

  /** Fails unless the engine is in Docker Swarm, or can return to it. */
  void requireWayBack() {
    if (!isInSwarm() && !isWhole(saved())) {
      throw new CommandFailed("there is no way back, as " + saved() + " is gone");
    }
  }

  /**
   * Has the engine load the kept directory, and waits until it is its former node. A manager needs
   * most managers for that, and a worker needs a leader.
   */
  void resume(HostRecord host) throws IOException {
    List<String> managers = host.membership().path("RemoteManagers").findValuesAsText("Addr");
    for (int attempt = 1; !isActive(); attempt++) {
      CompletableFuture<String> answer = CompletableFuture.completedFuture("");
      if (!isInSwarm()) {
        // An engine that meets Skep in place of a manager gives up, and deletes its directory.
        progress.require(Progress.NO_LIMIT, () -> stillInSkep(managers));
        answer = load(host, managers);
      }
      CompletableFuture<String> asked = answer;
      progress.require(
          Progress.NO_LIMIT,
          () ->
              isActive() || (asked.isDone() && !isInSwarm())
                  ? List.of()
                  : List.of(waitingFor(host)));
      if (!isInSwarm() && attempt == ATTEMPTS) {
        throw new CommandFailed("the engine does not return to Docker Swarm: " + asked.join());
      }
    }
    String node = host.membership().path("NodeID").asText();
    if (!info().path("NodeID").asText().equals(node)) {
      throw new CommandFailed(
          "the engine is in a swarm as another node (expected: in none, or node " + node + ")");
    }
  }

  private boolean isActive() {
    return info().path("LocalNodeState").asText().equals("active");
  }

  private String waitingFor(HostRecord host) {
    return info().path("LocalNodeState").asText().equals("locked")
        ? "'docker swarm unlock' on this host, with Docker Swarm's key"
        : "Docker Swarm's leader"
            + (host.membership().path("RemoteManagers").size() > 1 || !host.isManager()
                ? "; each manager needs 'skep migrate back'"
                : "");
  }

  private static List<String> stillInSkep(List<String> managers) {
    return managers.stream()
        .map(ControlPort::at)
        .filter(port -> port.rootOfSkep().isPresent())
        .map(port -> "'skep migrate back' on " + port.host())
        .toList();
  }

  /** Puts the directory back; returns the engine's refusal, which may take long. */
  private CompletableFuture<String> load(HostRecord host, List<String> managers)
      throws IOException {
    if (!isWhole(live())) {
      copy(saved(), live());
    }
    JsonNode spec = host.membership().at("/Cluster/Spec");
    if (spec.at("/EncryptionConfig/AutoLockManagers").asBoolean()) {
      throw new CommandFailed(
          "Docker Swarm's state is back, but locked. Restart the engine, and run this again");
    }
    ObjectNode request = addresses();
    if (host.isManager()) {
      request.put("AdvertiseAddr", ownAddress(host, request));
      request.set("DataPathPort", host.membership().at("/Cluster/DataPathPort"));
      // The engine stores this number, and rotates the root certificate if it has changed.
      request
          .withObject("/Spec/CAConfig")
          .put("ForceRotate", spec.at("/CAConfig/ForceRotate").asLong());
    } else {
      managers.forEach(request.putArray("RemoteAddrs")::add);
    }
    String path = host.isManager() ? "/swarm/init" : "/swarm/join";
    return CompletableFuture.supplyAsync(
        () -> tryTo(Method.POST, path, request.toString()), Thread::startVirtualThread);
  }

  /** A manager that has joined may have left the choice of its address to the engine. */
  static String ownAddress(HostRecord host, JsonNode addresses) {
    String given = addresses.path("AdvertiseAddr").asText();
    return given.isEmpty() ? host.membership().path("NodeAddr").asText() : given;
  }
}
