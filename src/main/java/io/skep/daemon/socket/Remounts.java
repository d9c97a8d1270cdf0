package io.skep.daemon.socket;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.socket.SocketPaths;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.DockerSocketLabels;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconnects containers to the Skep daemon's sockets. After the daemon restarts, a bind mount still
 * refers to the old socket file, on which no process can listen again. After a reboot, the file is
 * missing until Skep runs, so the Docker Engine fails to start the containers that mount it. {@code
 * engineSocket} is the engine's own socket; null if the engine is reached by TCP.
 */
record Remounts(LocalEngine engine, @Nullable Path engineSocket) {
  private static final Logger LOG = LoggerFactory.getLogger(Remounts.class);

  /** What happens to a container whose mount cannot be renewed. */
  enum OnFailure {
    WARN,
    REPLACE_TASK
  }

  /** Renews all mounts of the given sockets in the background. */
  void start(Set<Path> sockets, OnFailure onFailure) {
    if (!sockets.isEmpty()) {
      engine.submit(() -> renewAll(sockets, onFailure));
    }
  }

  /** Returns the mounts of a socket in an entry of the engine's container list. */
  private static List<JsonNode> mountsOf(Path socket, JsonNode container) {
    return container
        .path("Mounts")
        .valueStream()
        .filter(mount -> resolvesToSocket(mount.path("Source").asText(), socket))
        .toList();
  }

  /** Whether a mount source is the socket, also through the symlink that a reused container has. */
  private static boolean resolvesToSocket(String source, Path socket) {
    Path socketDir = socket.getParent();
    Path sourceDir =
        source.endsWith("/" + socket.getFileName()) ? Path.of(source).getParent() : null;
    try {
      return SocketPaths.same(source, socket.toString())
          || (sourceDir != null
              && Files.isSymbolicLink(sourceDir)
              && sourceDir.resolveSibling(Files.readSymbolicLink(sourceDir)).equals(socketDir));
    } catch (IOException _) {
      return false; // The symlink was deleted with its task.
    }
  }

  private void renewAll(Set<Path> sockets, OnFailure onFailure)
      throws IOException, ExecutionException, InterruptedException {
    for (JsonNode listed : engine.allContainers()) {
      for (Path socket : sockets) {
        List<JsonNode> mounts = mountsOf(socket, listed);
        if (mounts.isEmpty()) {
          continue;
        }
        JsonNode container = engine.inspect(listed.path("Id").asText());
        if (container.at("/State/Pid").asLong() > 0) {
          renew(container, socketToMount(socket, listed), mounts, onFailure);
        } else if (failedWithout(socket, container)) {
          LOG.info(
              "container {} could not start without {}; {}",
              container.path("Name").asText(),
              socket,
              engine.runAction(container.path("Id").asText(), "start")
                  ? "it runs now"
                  : "it still fails");
        }
      }
    }
  }

  /** Returns the engine's socket for a container labelled to want it, else the given socket. */
  private Path socketToMount(Path socket, JsonNode container) {
    return engineSocket != null
            && SocketPaths.same(socket.toString(), SocketPaths.DEFAULT)
            && container.path("Labels").path(DockerSocketLabels.SOCKET).asText().equals("engine")
        ? engineSocket
        : socket;
  }

  /** Whether a start under the container's restart policy failed for lack of the socket. */
  private static boolean failedWithout(Path socket, JsonNode container) {
    return !Set.of("", "no").contains(container.at("/HostConfig/RestartPolicy/Name").asText())
        && container.at("/State/Error").asText().contains(socket.toString());
  }

  private void renew(JsonNode container, Path socket, List<JsonNode> mounts, OnFailure onFailure)
      throws ExecutionException, InterruptedException {
    String id = container.path("Id").asText();
    String name = container.path("Name").asText();
    try {
      ContainerMounts containerMounts =
          new ContainerMounts(id, container.at("/State/Pid").asLong());
      if (containerMounts.liveMountsOf(socket) < mounts.size()) {
        for (JsonNode mount : mounts) {
          String target = mount.path("Destination").asText();
          if (!containerMounts.replace(socket, target, !mount.path("RW").asBoolean())) {
            // The engine has mounted an empty directory for the missing file.
            LOG.info(
                "container {} has started without {}; {}",
                name,
                socket,
                engine.runAction(id, "restart") ? "it has it now" : "it does not start again");
            return;
          }
        }
        LOG.info("container {} reaches the API again", name);
      }
    } catch (IOException e) {
      boolean replace =
          onFailure == OnFailure.REPLACE_TASK
              && container.at("/Config/Labels").has(TaskLabels.TASK_ID);
      LOG.warn(
          "cannot mount {} again in container {}: {}; {}",
          socket,
          name,
          e.getMessage(),
          replace ? "stopping it, so that its task is replaced" : "restart it to reach the API");
      // Restart a container from a Compose file, as its restart rules would leave it stopped.
      String action = container.at("/Config/Labels").has(ComposeService.LABEL) ? "restart" : "stop";
      if (replace && !engine.runAction(id, action)) {
        LOG.warn("the engine did not stop container {}", name);
      }
    }
  }
}
