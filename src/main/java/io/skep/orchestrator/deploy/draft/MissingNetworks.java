package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.ServiceStep;
import io.skep.model.NodeId;
import io.skep.model.spec.ContainerOption;
import io.skep.model.spec.LocalNetwork;
import io.skep.model.spec.ServiceSpec;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Refuses a service that joins a host-local network which one of its eligible nodes lacks. */
record MissingNetworks(NodeChecks plan, NodeFacts nodes, Remarks remarks) {
  /** Returns the names of the networks that the service expects to exist on its host. */
  static Stream<String> of(ServiceSpec spec) {
    String value =
        ContainerOption.of(spec.taskTemplate()).getOrDefault(ContainerOption.LOCAL_NETWORKS, "");
    return ContainerOption.LOCAL_NETWORKS.takes(value)
        ? LocalNetwork.parse(value).stream().map(LocalNetwork::name)
        : Stream.empty();
  }

  void check() {
    for (ServiceStep step : plan.changed()) {
      of(plan.spec(step)).forEach(name -> check(step, name));
    }
  }

  private void check(ServiceStep step, String name) {
    Set<NodeId> eligible = nodes.eligible(plan.spec(step));
    List<NodeId> having = answering(name, true).toList();
    List<NodeId> lacking = answering(name, false).filter(eligible::contains).toList();
    if (!lacking.isEmpty()) {
      remarks.refuse(
          step.name(),
          "the external network %s is neither in the swarm nor on %s; create it with docker network create -d overlay --attachable%s"
              .formatted(
                  name,
                  nodes.names(lacking),
                  having.isEmpty() ? "" : ", or constrain the service to " + nodes.names(having)));
    }
  }

  private Stream<NodeId> answering(String name, boolean hasIt) {
    return nodes.answers().found().entrySet().stream()
        .filter(each -> each.getValue().networks().contains(name) == hasIt)
        .map(each -> each.getKey());
  }
}
