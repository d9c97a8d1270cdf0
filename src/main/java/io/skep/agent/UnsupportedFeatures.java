package io.skep.agent;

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
  static String words(AssignedTask task, Optional<String> trouble) {
    if (trouble.isEmpty()) {
      return "";
    }
    List<String> without = new ArrayList<>();
    List<String> networks = task.met().networksNotCarried();
    if (!networks.isEmpty()) {
      without.add("not in networks " + String.join(", ", networks));
    }
    List<PortConfig> ingress = ContainerRequest.ingressPorts(task);
    if (!ingress.isEmpty()) {
      without.add(
          ingress.stream()
              .map(port -> port.publishedPort() + ":" + port.targetPort() + "/" + port.protocol())
              .collect(Collectors.joining(", ", "not at ingress ports ", "; use mode=host")));
    }
    return without.isEmpty() ? "" : " (" + String.join("; ", without) + ": " + trouble.get() + ")";
  }
}
