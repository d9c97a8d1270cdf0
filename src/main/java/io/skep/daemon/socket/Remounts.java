package io.skep.daemon.socket;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.HostSockets;
import io.skep.agent.engine.TaskLabels;
import io.skep.api.http.Json;
import io.skep.api.http.message.Headers;
import io.skep.api.proxy.EngineClient;
import io.skep.api.proxy.EngineProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the mounts of sockets in running containers. A bind mount holds on to the file of the
 * daemon that has ended, and no process can listen on that file again.
 */
final class Remounts implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Remounts.class);
  private static final Duration RETRY = Duration.ofSeconds(2);

  /** What happens to a container whose mount cannot be renewed. */
  enum OnFailure {
    WARN,
    REPLACE_TASK
  }

  private final EngineProxy engine;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(Thread.ofVirtual().name("remounts").factory());

  Remounts(EngineProxy engine) {
    this.engine = engine;
  }

  /** Returns at once. Waits for an engine that is away, as its containers may run on. */
  synchronized void start(Set<Path> sockets, OnFailure onFailure) {
    if (sockets.isEmpty() || thread.isShutdown()) {
      return;
    }
    thread.execute(
        () -> {
          try {
            while (!renewAll(sockets, onFailure)) {
              Thread.sleep(RETRY);
            }
          } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
          }
        });
  }

  /** Returns whether the engine has answered. */
  private boolean renewAll(Set<Path> sockets, OnFailure onFailure) throws InterruptedException {
    try {
      for (JsonNode container : ask("GET", "/containers/json")) {
        for (Path socket : sockets) {
          List<JsonNode> mounts =
              container
                  .path("Mounts")
                  .valueStream()
                  .filter(
                      mount -> HostSockets.same(mount.path("Source").asText(), socket.toString()))
                  .toList();
          if (!mounts.isEmpty()) {
            renew(container.path("Id").asText(), socket, mounts, onFailure);
          }
        }
      }
      return true;
    } catch (IOException | ExecutionException away) {
      LOG.debug("cannot look for mounted sockets yet: {}", away.toString());
      return false;
    }
  }

  private void renew(String id, Path socket, List<JsonNode> mounts, OnFailure onFailure)
      throws IOException, ExecutionException, InterruptedException {
    JsonNode container = ask("GET", "/containers/" + id + "/json");
    long pid = container.at("/State/Pid").asLong();
    if (pid == 0) {
      return;
    }
    String name = container.path("Name").asText();
    try {
      ContainerMounts inside = new ContainerMounts(id, pid);
      if (inside.liveMountsOf(socket) < mounts.size()) {
        for (JsonNode mount : mounts) {
          inside.replace(socket, mount.path("Destination").asText(), !mount.path("RW").asBoolean());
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
      if (replace) {
        ask("POST", "/containers/" + id + "/stop");
      }
    }
  }

  /** Returns the engine's answer; an empty object if it has no body, or the container is gone. */
  private JsonNode ask(String method, String path)
      throws IOException, ExecutionException, InterruptedException {
    EngineClient.Answer answer =
        engine
            .client()
            .send(method, path, Headers.NONE, ByteString.emptyByteString())
            .toCompletableFuture()
            .get();
    int status = answer.head().status();
    if (status >= 500) {
      throw new IOException(method + " " + path + ": status " + status);
    }
    return status == 200 ? Json.tree(answer.body()) : Json.object();
  }

  @Override
  public synchronized void close() {
    thread.shutdownNow();
  }
}
