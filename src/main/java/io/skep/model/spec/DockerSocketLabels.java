package io.skep.model.spec;

import io.skep.model.Immutable;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.fault.SpecFault;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The labels that decide which API a task reaches when it mounts Docker's socket. They take effect
 * on the service and on its containers alike, so that a misplaced restriction is never ignored.
 *
 * @param engine whether the task reaches Docker Engine directly instead of Skep's API
 * @param role the task's access role at the API; null for all rights
 */
public record DockerSocketLabels(boolean engine, @Nullable String role) {
  /** The label that chooses between {@code swarm} and {@code engine}. */
  public static final String SOCKET = "io.skep.socket";

  public static final String ROLE = SOCKET + ".role";

  /** The directories that usually contain the engine's socket or Skep's. */
  private static final Pattern SOCKET_DIRECTORIES = Pattern.compile("/|(/var)?/run(/skep)?/?");

  public static DockerSocketLabels of(ServiceSpec spec) {
    return of(spec.labels(), spec.taskTemplate());
  }

  /** Reads the task's container labels, and the labels its service had at the task's creation. */
  public static DockerSocketLabels of(
      @Nullable Map<String, String> serviceLabels, @Nullable TaskSpec task) {
    Map<String, String> labels = merged(serviceLabels, task);
    String role = labels.get(ROLE);
    return new DockerSocketLabels(role == null && "engine".equals(labels.get(SOCKET)), role);
  }

  /** Validates the labels. Whether the role exists is left to {@link #checkRole}. */
  public static Optional<SpecFault> validate(ServiceSpec spec) {
    Map<String, String> labels = merged(spec.labels(), spec.taskTemplate());
    for (Map.Entry<String, String> label : labels.entrySet()) {
      String key = label.getKey();
      if (!key.equals(SOCKET) && !key.equals(ROLE)) {
        return invalid("label", key, SOCKET + " or " + ROLE);
      }
      String serviceValue = Immutable.sortedOrEmpty(spec.labels()).get(key);
      if (serviceValue != null && !serviceValue.equals(label.getValue())) {
        return invalid(
            key, label.getValue() + " on the container", serviceValue + ", as on the service");
      }
    }
    String socket = labels.getOrDefault(SOCKET, "swarm");
    if (!socket.equals("swarm") && !socket.equals("engine")) {
      return invalid(SOCKET, socket, "swarm or engine; for a role, use " + ROLE);
    }
    return socket.equals("engine") && labels.containsKey(ROLE)
        ? invalid(ROLE, labels.get(ROLE), "none with " + SOCKET + "=engine, which knows no roles")
        : Optional.empty();
  }

  /** Warns of each mount that lets a task bypass its role through the host's own sockets. */
  public static List<String> warnings(ServiceSpec spec) {
    String role = of(spec).role();
    return Optional.ofNullable(spec.taskTemplate())
        .filter(task -> role != null)
        .map(TaskSpec::containerSpec)
        .map(ContainerSpec::mounts)
        .stream()
        .flatMap(List::stream)
        .filter(mount -> "bind".equals(mount.type()))
        .filter(mount -> SOCKET_DIRECTORIES.matcher(String.valueOf(mount.source())).matches())
        .map(
            mount ->
                "mount %s: the role %s does not limit the host's own sockets in %s; mount only /var/run/docker.sock"
                    .formatted(mount.target(), role, mount.source()))
        .toList();
  }

  public Optional<SpecFault> checkRole(Set<String> known) {
    return role == null || known.contains(role)
        ? Optional.empty()
        : invalid(ROLE, role, "one of " + known);
  }

  private static Optional<SpecFault> invalid(String name, String value, String expected) {
    return Optional.of(SpecFault.invalid(name + ": " + value + " (expected: " + expected + ")"));
  }

  private static Map<String, String> merged(
      @Nullable Map<String, String> serviceLabels, @Nullable TaskSpec task) {
    ContainerSpec container = task == null ? null : task.containerSpec();
    Map<String, String> labels = new TreeMap<>();
    copySocketLabels(serviceLabels, labels);
    copySocketLabels(container == null ? null : container.labels(), labels);
    return labels;
  }

  private static void copySocketLabels(@Nullable Map<String, String> from, Map<String, String> to) {
    if (from != null) {
      from.forEach(
          (key, value) -> {
            if (key.startsWith(SOCKET)) {
              to.put(key, value);
            }
          });
    }
  }
}
