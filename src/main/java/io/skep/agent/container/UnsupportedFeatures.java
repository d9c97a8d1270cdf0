package io.skep.agent.container;

import io.skep.agent.engine.ContainerRequest;
import io.skep.model.spec.PortConfig;
import io.skep.protocol.AssignedTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Names the features that a task asks for and its node cannot provide. */
final class UnsupportedFeatures {
  private UnsupportedFeatures() {}

  /** Returns a suffix for the status message; empty if all that the task needs is supported. */
  static String messageSuffix(AssignedTask task, Optional<String> networksUnavailableReason) {
    if (networksUnavailableReason.isEmpty()) {
      return "";
    }
    List<String> missing = new ArrayList<>();
    List<String> networks = task.dependencies().networksNotCarried(); // its overlay networks
    if (!networks.isEmpty()) {
      missing.add("not in networks " + String.join(", ", networks));
    }
    List<PortConfig> ingress = ContainerRequest.ingressPorts(task);
    if (!ingress.isEmpty()) {
      missing.add(
          ingress.stream()
              .map(port -> port.publishedPort() + ":" + port.targetPort() + "/" + port.protocol())
              .collect(Collectors.joining(", ", "not at ingress ports ", "; use mode=host")));
    }
    return missing.isEmpty()
        ? ""
        : " (" + String.join("; ", missing) + ": " + networksUnavailableReason.get() + ")";
  }
}
