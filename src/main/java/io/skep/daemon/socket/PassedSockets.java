package io.skep.daemon.socket;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.HostSockets;
import io.skep.agent.MemoryFolder;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.Json;
import io.skep.daemon.socket.ServedSockets.Holder;
import io.skep.model.Principal;
import io.skep.model.socket.SocketPaths;
import io.skep.model.spec.SocketLabels;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the plain containers to which a task passes on Docker's socket, as CI runners do. They act
 * in that task's name and may outlive it, so they share a second socket. Their labels tell the next
 * daemon whose it is. Thread-safe.
 */
final class PassedSockets {
  private static final Logger LOG = LoggerFactory.getLogger(PassedSockets.class);
  private static final String TASK = "io.skep.passed.task";
  private static final String ROLE = "io.skep.passed.role";

  private final MemoryFolder memory = MemoryFolder.find("passed");
  private final ServedSockets served;
  private final LocalEngine engine;
  private final Map<Holder, Path> opened = new HashMap<>();

  PassedSockets(ServedSockets served, LocalEngine engine) {
    this.served = served;
    this.engine = engine;
  }

  /** Returns a request to create a container, with the passed socket if a task asks for one. */
  ApiRequest passOn(ApiRequest request, Supplier<HostSockets> host) {
    Holder holder = served.holder(request.principal()).orElse(null);
    if (holder == null
        || !(request.json() instanceof ObjectNode given)
        || given.path("Labels").path(SocketLabels.SOCKET).asText().equals("engine")) {
      return request;
    }
    // A task that inspects itself finds the real source of its mount.
    Set<Path> own = served.pathsOf(holder.task());
    Predicate<String> isSocket =
        source ->
            host.get().isDockers(source)
                || own.stream().anyMatch(path -> SocketPaths.same(source, path.toString()));
    ObjectNode container = given.deepCopy();
    replaceSources(container.path("HostConfig"), isSocket, () -> open(holder).toString());
    if (container.equals(given)) {
      return request;
    }
    ObjectNode labels =
        container.get("Labels") instanceof ObjectNode some ? some : container.putObject("Labels");
    labels.put(TASK, holder.task().name()).remove(ROLE);
    if (holder.role() != null) {
      labels.put(ROLE, holder.role());
    }
    return request.withBody(Json.line(container));
  }

  private static void replaceSources(JsonNode host, Predicate<String> which, Supplier<String> by) {
    if (host.path("Binds") instanceof ArrayNode binds) {
      for (int index = 0; index < binds.size(); index++) {
        String[] parts = binds.get(index).asText().split(":", 2);
        if (parts.length == 2 && which.test(parts[0])) {
          binds.set(index, by.get() + ":" + parts[1]);
        }
      }
    }
    for (JsonNode each : host.path("Mounts")) {
      if (each instanceof ObjectNode mount
          && mount.path("Type").asText().equals("bind")
          && which.test(mount.path("Source").asText())) {
        mount.put("Source", by.get());
      }
    }
  }

  private synchronized Path open(Holder holder) {
    try {
      Path socket =
          memory
              .make(folder(holder))
              .orElseThrow(() -> new IOException("this node has no file system in memory (tmpfs)"))
              .resolve("task.sock");
      served.open(socket, holder);
      opened.put(holder, socket);
      return socket;
    } catch (IOException | UncheckedIOException e) {
      throw new ApiException(500, "cannot pass on the task's socket: " + e.getMessage());
    }
  }

  /** A task's name may be longer than the path of a socket can be. */
  private static String folder(Holder holder) {
    String text = holder.task() + " " + holder.role();
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
  }

  /** Returns who passed a socket to the containers that have one. */
  private static Set<Holder> holders(JsonNode containers) {
    Set<Holder> holders = new HashSet<>();
    for (JsonNode container : containers) {
      JsonNode labels = container.path("Labels");
      Holder holder =
          new Holder(Principal.task(labels.path(TASK).asText()), labels.path(ROLE).textValue());
      // Anybody who creates containers can set labels; such a mount is a privileged right.
      if (labels.has(TASK)
          && container.path("Mounts").findValuesAsText("Source").stream()
              .anyMatch(source -> source.endsWith("/passed/" + folder(holder) + "/task.sock"))) {
        holders.add(holder);
      }
    }
    return holders;
  }

  /** Serves, in the background, the sockets that were passed on under an earlier daemon. */
  void resume(Remounts remounts) {
    engine.later(
        () -> {
          Set<Path> sockets = new HashSet<>();
          for (Holder holder : holders(engine.containers())) {
            try {
              sockets.add(open(holder));
            } catch (ApiException e) {
              LOG.error("containers of {}: {}", holder.task(), e.getMessage());
            }
          }
          remounts.start(sockets, Remounts.OnFailure.WARN);
        });
  }

  /** Closes, in the background, the sockets whose task and containers are all gone. */
  synchronized void closeUnused() {
    Set<Holder> ended = new HashSet<>(opened.keySet());
    ended.removeIf(holder -> served.pathsOf(holder.task()).size() > 1);
    if (!ended.isEmpty()) {
      engine.later(
          () -> {
            ended.removeAll(holders(engine.containers()));
            ended.forEach(this::close);
          });
    }
  }

  private synchronized void close(Holder holder) {
    Path socket = opened.remove(holder);
    if (socket != null) {
      served.close(socket);
      memory.delete(folder(holder));
    }
  }
}
