package io.skep.diagnosis.doctor;

import io.skep.model.socket.EngineSocketMounts;
import io.skep.model.spec.DockerSocketLabels;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds containers that cannot see the swarm, as they mount Docker Engine's socket, not Skep's. */
public record SocketChecks(List<String> engineSocketPaths) {
  private static final int MAX_NAMES = 20;

  /** A running container, with the source paths of its mounts as the engine lists them. */
  public record Container(String name, Map<String, String> labels, List<String> mountSources) {}

  /** Returns a warning that names such containers; empty if there are none. */
  public Optional<Check> checkEngineSocketMounts(List<Container> running) {
    List<String> names =
        running.stream()
            .filter(
                each ->
                    EngineSocketMounts.mountsEngineSocket(
                        each.labels(), each.mountSources(), engineSocketPaths))
            .map(Container::name)
            .sorted()
            .toList();
    if (names.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Check.warning(
            "socket",
            "These containers mount the engine's own socket, and see no swarm: "
                + String.join(", ", names.subList(0, Math.min(names.size(), MAX_NAMES)))
                + (names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "")
                + ". Create them again through Skep with a mount of /var/run/docker.sock, or run"
                + " \"skep docker-socket enable\". Give those that need only the engine the label "
                + DockerSocketLabels.SOCKET
                + "=engine."));
  }
}
