package io.skep.daemon.socket;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.host.TmpfsDirectory;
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
 * Serves the API sockets that are mounted into plain containers (those that are not tasks). All
 * containers of one creator (the owner) share a socket, which stays open while one of them exists.
 * After a restart of the Skep daemon, the containers' labels identify the owner. Thread-safe.
 */
final class PassedSockets {
  private static final Logger LOG = LoggerFactory.getLogger(PassedSockets.class);
  private static final int MAX_SOCKETS = 1_000;

  private final TmpfsDirectory tmpfs = TmpfsDirectory.find("passed");
  private final ServedSockets served;
  private final LocalEngine engine;
  private final Map<SocketOwner, Path> opened = new HashMap<>();

  /** One entry for each container that is being created, and that the engine may not list yet. */
  private final List<SocketOwner> creating = new ArrayList<>();

  /** Owners whose socket will be closed, unless they turn out to have or create a container. */
  private final Set<SocketOwner> idle = new HashSet<>();

  PassedSockets(ServedSockets served, LocalEngine engine) {
    this.served = served;
    this.engine = engine;
  }

  /** Keeps the owner's socket open while a container is created with it. */
  <T> CompletionStage<T> withSocket(
      SocketOwner owner, Function<Path, CompletionStage<T>> creation) {
    return CompletableFuture.completedFuture(beginCreate(owner))
        .thenCompose(creation)
        .whenComplete((created, failure) -> endCreate(owner));
  }

  private synchronized Path beginCreate(SocketOwner owner) {
    if (!opened.containsKey(owner)) {
      closeUnused();
      if (opened.size() >= MAX_SOCKETS) {
        throw new ApiException(
            429,
            "creators of containers that mount Docker's socket: %d (expected: at most %d on a node)"
                .formatted(opened.size() + 1, MAX_SOCKETS));
      }
    }
    Path socket = open(owner);
    idle.remove(owner);
    creating.add(owner);
    return socket;
  }

  private synchronized void endCreate(SocketOwner owner) {
    creating.remove(owner);
  }

  private synchronized Path open(SocketOwner owner) {
    try {
      Path directory =
          tmpfs
              .create(owner.directoryName())
              .orElseThrow(() -> new IOException("this node has no file system in memory (tmpfs)"));
      // After a reboot, the engine may have created the directory with open permissions.
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
      Path socket = directory.resolveSibling(owner.relativeSocketPath());
      served.open(socket, owner);
      opened.put(owner, socket);
      return socket;
    } catch (IOException | UncheckedIOException e) {
      throw new ApiException(500, "cannot give the container a socket: " + e.getMessage());
    }
  }

  /** After a restart, reopens the sockets and renews their bind mounts, in the background. */
  void resume(Remounts remounts) {
    engine.submit(
        () -> {
          Set<Path> sockets = new HashSet<>();
          for (JsonNode container : engine.allContainers()) {
            try {
              SocketOwner.of(container).map(this::open).ifPresent(sockets::add);
            } catch (ApiException e) {
              LOG.error("container {}: {}", container.at("/Names/0").asText(), e.getMessage());
            }
          }
          remounts.start(sockets, Remounts.OnFailure.WARN);
        });
  }

  /** Asynchronously closes each socket that no container mounts, unless a running task owns it. */
  synchronized void closeUnused() {
    if (!opened.isEmpty()) {
      engine.submit(
          () -> {
            if (markIdle()) {
              closeIdle(engine.allContainers());
            }
          });
    }
  }

  private synchronized boolean markIdle() {
    idle.clear();
    for (SocketOwner owner : opened.keySet()) {
      // While the owner is a running task, the task's own socket is served besides this one.
      boolean isRunningTask = owner.client().isTask() && served.pathsOf(owner.client()).size() > 1;
      if (!isRunningTask && !creating.contains(owner)) {
        idle.add(owner);
      }
    }
    return !idle.isEmpty();
  }

  private synchronized void closeIdle(JsonNode containers) {
    for (SocketOwner owner : idle) {
      Path socket = opened.get(owner);
      if (socket != null && containers.valueStream().noneMatch(owner::isMountedBy)) {
        opened.remove(owner);
        served.close(socket);
        tmpfs.delete(owner.directoryName());
      }
    }
  }
}
