package io.skep.model.socket;

import io.skep.model.spec.DockerSocketLabels;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Detects standalone containers that mount the Docker Engine's own socket instead of Skep's. They
 * see an engine that is not in a swarm, and most programs then silently behave differently.
 */
public final class EngineSocketMounts {
  private static final String TASK_ID_LABEL = "com.docker.swarm.task.id";

  private EngineSocketMounts() {}

  /** Checks a container on a host whose engine listens at Docker's default socket path. */
  public static boolean mountsEngineSocket(
      Map<String, String> labels, Collection<String> mountSources) {
    return mountsEngineSocket(labels, mountSources, List.of(SocketPaths.DEFAULT));
  }

  /**
   * Whether a container mounts the engine's socket without having opted in by label, given the
   * mount sources as the engine lists them. Tasks never count: their service chooses the socket.
   */
  public static boolean mountsEngineSocket(
      Map<String, String> labels, Collection<String> mountSources, Collection<String> enginePaths) {
    return !labels.containsKey(TASK_ID_LABEL)
        && !"engine".equals(labels.get(DockerSocketLabels.SOCKET))
        && mountSources.stream()
            .anyMatch(source -> enginePaths.stream().anyMatch(socket -> exposes(source, socket)));
  }

  private static boolean exposes(String source, String socket) {
    return SocketPaths.same(source, socket) || SocketPaths.same(source + "/docker.sock", socket);
  }
}
