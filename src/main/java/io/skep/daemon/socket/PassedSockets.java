package io.skep.daemon.socket;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.MemoryFolder;
import io.skep.api.http.ApiException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the API sockets that are passed to plain containers (those that are not tasks). All
 * containers of one creator share a socket, which stays open while one of them exists. After a
 * daemon restart, the containers' labels identify the creator. Thread-safe.
 */
final class PassedSockets {
  private static final Logger LOG = LoggerFactory.getLogger(PassedSockets.class);
  private static final int MOST = 1_000;

  private final MemoryFolder memory = MemoryFolder.find("passed");
  private final ServedSockets served;
  private final LocalEngine engine;
  private final Map<Holder, Path> opened = new HashMap<>();

  /** One entry for each container that is being created, and that the engine may not list yet. */
  private final List<Holder> creating = new ArrayList<>();

  /** Owners whose socket will be closed, unless they turn out to have or create a container. */
  private final Set<Holder> idle = new HashSet<>();

  PassedSockets(ServedSockets served, LocalEngine engine) {
    this.served = served;
    this.engine = engine;
  }

  /** Keeps the owner's socket open while a container is created with it. */
  <T> CompletionStage<T> lend(Holder holder, Function<Path, CompletionStage<T>> creation) {
    return CompletableFuture.completedFuture(begin(holder))
        .thenCompose(creation)
        .whenComplete((created, failure) -> end(holder));
  }

  private synchronized Path begin(Holder holder) {
    if (!opened.containsKey(holder)) {
      closeUnused();
      if (opened.size() >= MOST) {
        throw new ApiException(
            429,
            "creators of containers that mount Docker's socket: %d (expected: at most %d on a node)"
                .formatted(opened.size() + 1, MOST));
      }
    }
    Path socket = open(holder);
    idle.remove(holder);
    creating.add(holder);
    return socket;
  }

  private synchronized void end(Holder holder) {
    creating.remove(holder);
  }

  private synchronized Path open(Holder holder) {
    try {
      Path folder =
          memory
              .make(holder.folder())
              .orElseThrow(() -> new IOException("this node has no file system in memory (tmpfs)"));
      // After a reboot, the engine may have created the directory with open permissions.
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
      Path socket = folder.resolveSibling(holder.socket());
      served.open(socket, holder);
      opened.put(holder, socket);
      return socket;
    } catch (IOException | UncheckedIOException e) {
      throw new ApiException(500, "cannot give the container a socket: " + e.getMessage());
    }
  }

  /** Reopens, in the background, the sockets that were passed before the daemon restarted. */
  void resume(Remounts remounts) {
    engine.later(
        () -> {
          Set<Path> sockets = new HashSet<>();
          for (JsonNode container : engine.containers()) {
            try {
              Holder.of(container).map(this::open).ifPresent(sockets::add);
            } catch (ApiException e) {
              LOG.error("container {}: {}", container.at("/Names/0").asText(), e.getMessage());
            }
          }
          remounts.start(sockets, Remounts.OnFailure.WARN);
        });
  }

  /** Asynchronously closes the sockets that have no container and no running task as owner. */
  synchronized void closeUnused() {
    if (!opened.isEmpty()) {
      engine.later(
          () -> {
            if (findIdle()) {
              closeIdle(engine.containers());
            }
          });
    }
  }

  private synchronized boolean findIdle() {
    idle.clear();
    for (Holder holder : opened.keySet()) {
      boolean runs = holder.client().isTask() && served.pathsOf(holder.client()).size() > 1;
      if (!runs && !creating.contains(holder)) {
        idle.add(holder);
      }
    }
    return !idle.isEmpty();
  }

  private synchronized void closeIdle(JsonNode containers) {
    for (Holder holder : idle) {
      Path socket = opened.get(holder);
      if (socket != null && containers.valueStream().noneMatch(holder::isMountedBy)) {
        opened.remove(holder);
        served.close(socket);
        memory.delete(holder.folder());
      }
    }
  }
}
