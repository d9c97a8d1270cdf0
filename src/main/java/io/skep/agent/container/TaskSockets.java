package io.skep.agent.container;

import io.skep.agent.engine.EngineException;
import io.skep.agent.host.ApiSockets;
import io.skep.agent.host.HostSockets;
import io.skep.agent.host.TmpfsDirectory;
import io.skep.model.Principal;
import io.skep.model.spec.DockerSocketLabels;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.Mount;
import io.skep.protocol.AssignedTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives each task that mounts Docker's socket its own socket of the swarm's API instead. No other
 * task has the same socket, so it identifies the client, whose access role a label may set.
 */
public final class TaskSockets {
  private static final Logger LOG = LoggerFactory.getLogger(TaskSockets.class);
  private static final String SOCKET_NAME = "task.sock";

  private final TmpfsDirectory tmpfs;
  private final @Nullable ApiSockets api;

  /** If {@code api} is null, tasks get the mounts of their spec unchanged. */
  public TaskSockets(TmpfsDirectory tmpfs, @Nullable ApiSockets api) {
    this.tmpfs = tmpfs;
    this.api = api;
  }

  /**
   * Opens the task's socket if it needs one, and returns its container's mounts, or throws {@link
   * EngineException}. The templates in the spec must be expanded.
   */
  List<Mount> mounts(AssignedTask task, ContainerSpec spec) {
    List<Mount> specMounts = Objects.requireNonNullElse(spec.mounts(), List.of());
    if (specMounts.isEmpty()) {
      return specMounts;
    }
    DockerSocketLabels labels = labels(task);
    ApiSockets server = api;
    if (server == null) {
      if (labels.role() != null) {
        throw EngineException.refused(
            DockerSocketLabels.ROLE + " needs the engine on the same host as Skep");
      }
      return specMounts;
    }
    HostSockets host = server.hostSockets();
    if (specMounts.stream().anyMatch(host::mountsApiSocket)) {
      try {
        server.awaitServing();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw EngineException.unavailable("interrupted while waiting for the API to start", e);
      }
    }
    return host.redirectMounts(specMounts, labels, () -> open(task, server));
  }

  private Path open(AssignedTask task, ApiSockets server) {
    try {
      Path socket =
          tmpfs
              .create(task.id().value())
              .orElseThrow(() -> new IOException("this node has no file system in memory (tmpfs)"))
              .resolve(SOCKET_NAME);
      server.open(socket, Principal.task(task.name()), labels(task).role());
      return socket;
    } catch (IOException | UncheckedIOException e) {
      throw EngineException.refused("cannot open the task's socket of the API: " + e.getMessage());
    }
  }

  /** Reopens the sockets that these tasks had before a daemon restart, and deletes all others. */
  public void resume(List<AssignedTask> tasks) {
    if (api == null) {
      return;
    }
    Set<Path> opened = new HashSet<>();
    for (AssignedTask task : tasks) {
      try {
        if (tmpfs.has(task.id().value())) {
          opened.add(open(task, api));
        }
      } catch (EngineException e) {
        LOG.error("task {}: {}", task.name(), e.message());
      }
    }
    api.remount(opened); // replaces the stale sockets in running containers
    tmpfs.retainOnly(tasks.stream().map(task -> task.id().value()).collect(Collectors.toSet()));
  }

  void delete(AssignedTask task) {
    delete(task.id().value());
  }

  /** Links an earlier task's directory, which its reused container mounts, to this task's. */
  void linkForReuse(AssignedTask task, String originalTaskId) {
    delete(originalTaskId);
    tmpfs.link(originalTaskId, task.id().value());
  }

  private void delete(String id) {
    if (api != null && tmpfs.has(id)) {
      api.close(tmpfs.create(id).orElseThrow().resolve(SOCKET_NAME));
      tmpfs.delete(id);
    }
  }

  private static DockerSocketLabels labels(AssignedTask task) {
    return DockerSocketLabels.of(task.serviceLabels(), task.spec());
  }
}
