package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.StackChanges.NewNetwork;
import io.skep.model.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds Docker Engine networks that use the subnet of a network in a planned deployment (draft). No
 * task of the new network could start on their nodes. That is an error if such a node has
 * containers that Docker Compose created from the same files ({@code project}), or if the files are
 * read as Compose files and all nodes are affected; otherwise a warning.
 */
record ForeignNetworks(
    NodeChecks checks, NodeFacts nodes, ComposeProject project, DraftFindings findings) {
  static Stream<String> declaredSubnets(NewNetwork network) {
    return Optional.ofNullable(network.spec().pools()).stream()
        .flatMap(List::stream)
        .flatMap(pool -> Stream.<String>ofNullable(pool.subnet()));
  }

  void check() {
    for (NewNetwork network : checks.draft().changes().networks()) {
      declaredSubnets(network).forEach(subnet -> check(network.object().kindAndName(), subnet));
    }
  }

  private void check(String subject, String subnet) {
    List<NodeId> hosts =
        nodes.inventories().byNode().entrySet().stream()
            .filter(each -> each.getValue().networks().contains(subnet))
            .map(Map.Entry::getKey)
            .toList();
    if (hosts.isEmpty()) {
      return;
    }
    boolean projectRunsThere =
        !Collections.disjoint(hosts, ComposeProject.nodesOf(project.containers()));
    findings.refuseOrWarn(
        projectRunsThere
            || (checks.usesComposeFormat()
                && hosts.containsAll(nodes.inventories().byNode().keySet())),
        subject,
        "its subnet %s is in use by a network of the engine on %s; choose another, or %s"
            .formatted(
                subnet,
                nodes.names(hosts),
                projectRunsThere
                    ? "stop the project and remove only that network, then deploy with --take-over"
                    : "remove that network"));
  }
}
