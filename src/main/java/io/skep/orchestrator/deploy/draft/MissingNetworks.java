package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.ServiceStep;
import io.skep.model.NodeId;
import io.skep.model.spec.ContainerOption;
import io.skep.model.spec.LocalNetwork;
import io.skep.model.spec.ServiceSpec;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks a planned stack deployment: refuses a service that joins a host-local network which one of
 * its eligible nodes lacks.
 */
record MissingNetworks(NodeChecks checks, NodeFacts nodes, DraftFindings findings) {
  /** Returns the names of the networks that the service expects to exist on its host. */
  static Stream<String> expectedOnHost(ServiceSpec spec) {
    String value =
        ContainerOption.of(spec.taskTemplate()).getOrDefault(ContainerOption.LOCAL_NETWORKS, "");
    return ContainerOption.LOCAL_NETWORKS.isValidValue(value)
        ? LocalNetwork.parse(value).stream().map(LocalNetwork::name)
        : Stream.empty();
  }

  void check() {
    for (ServiceStep step : checks.createAndUpdateSteps()) {
      expectedOnHost(checks.spec(step)).forEach(name -> check(step, name));
    }
  }

  private void check(ServiceStep step, String name) {
    Set<NodeId> eligible = nodes.eligible(checks.spec(step));
    List<NodeId> nodesWith = nodesWhere(name, true).toList();
    List<NodeId> nodesWithout = nodesWhere(name, false).filter(eligible::contains).toList();
    if (!nodesWithout.isEmpty()) {
      findings.refuse(
          step.name(),
          "the external network %s is neither in the swarm nor on %s; create it with docker network create -d overlay --attachable%s"
              .formatted(
                  name,
                  nodes.names(nodesWithout),
                  nodesWith.isEmpty()
                      ? ""
                      : ", or constrain the service to " + nodes.names(nodesWith)));
    }
  }

  private Stream<NodeId> nodesWhere(String name, boolean hasNetwork) {
    // what each node has reported about its engine
    return nodes.inventories().byNode().entrySet().stream()
        .filter(each -> each.getValue().networks().contains(name) == hasNetwork)
        .map(each -> each.getKey());
  }
}
