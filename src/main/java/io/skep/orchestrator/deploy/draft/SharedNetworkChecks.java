package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.ServiceStep;
import io.skep.model.NodeId;
import io.skep.model.inventory.FoundContainer;
import io.skep.model.inventory.Inventory.Link;
import io.skep.orchestrator.deploy.draft.NodeFacts.NodeContainer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Checks that deploying a stack does not cut off other containers that share an engine network or a
 * namespace with the Compose project that the stack replaces. Under Compose, they would stay
 * connected. A link is a container's membership in such a network, or in a namespace of another
 * container, its owner. The draft is the deployment's plan; a step is its change to one service.
 */
record SharedNetworkChecks(
    NodeChecks checks, NodeFacts nodes, ComposeProject project, DraftFindings findings) {
  void check() {
    nodes.inventories().byNode().forEach((node, found) -> check(node, found.links()));
  }

  private void check(NodeId node, List<Link> links) {
    Set<String> newNetworks = new TreeSet<>();
    checks
        .draft()
        .changes()
        .networks()
        .forEach(network -> newNetworks.add(network.object().name()));
    Set<String> leftNetworks = new TreeSet<>();
    for (ServiceStep step :
        checks.replacesProject() ? checks.createAndUpdateSteps() : List.<ServiceStep>of()) {
      for (NodeContainer old : project.replacedBy(step)) {
        if (old.node().equals(node)) {
          leftNetworks.addAll(networksLeft(step, old.container(), links));
          checkNamespaces(node, old.container(), links);
        }
      }
    }
    for (String network :
        Stream.concat(newNetworks.stream(), leftNetworks.stream()).distinct().toList()) {
      List<Link> others =
          foreignLinks(node, links.stream().filter(it -> it.network().equals(network)));
      String remedy = "declare it with name: %s and external: true".formatted(network);
      if (!others.isEmpty()) {
        findings.refuseOrWarn( // refuses if the first argument is true
            checks.usesComposeFormat() || checks.replacesProject(),
            "network " + network,
            "the stack would be cut off from %s, in the engine's network of that name; %s%s"
                .formatted(
                    describe(node, others),
                    remedy,
                    checks.usesComposeFormat() ? "" : " in a Compose file"));
      } else if (leftNetworks.contains(network) && !network.startsWith(projectName() + "_")) {
        findings.warn(
            "network " + network,
            "the stack leaves the engine's network of that name; if other projects join that, "
                + remedy);
      }
    }
  }

  /** Returns the container's networks that the service which replaces it does not join. */
  private List<String> networksLeft(ServiceStep step, FoundContainer old, List<Link> links) {
    List<String> joined = MissingNetworks.expectedOnHost(checks.spec(step)).toList();
    return links.stream()
        .filter(it -> it.container().equals(old.name()) && !it.network().isEmpty())
        .map(Link::network)
        .filter(network -> !joined.contains(network))
        .toList();
  }

  private void checkNamespaces(NodeId node, FoundContainer old, List<Link> links) {
    List<Link> others =
        foreignLinks(node, links.stream().filter(it -> it.owner().equals(old.id())));
    if (!others.isEmpty()) {
      findings.refuse(
          "container " + old.name(),
          "its end would cut off %s, in one of its namespaces; stop that first, and create it again through Skep's socket afterwards"
              .formatted(describe(node, others)));
    }
  }

  /** Returns the links, except those of the project's containers and of the stack's tasks. */
  private List<Link> foreignLinks(NodeId node, Stream<Link> links) {
    return links
        .filter(
            link ->
                project.containers().stream()
                    .noneMatch(
                        it ->
                            it.node().equals(node)
                                && it.container().name().equals(link.container())))
        .filter(
            link ->
                checks.draft().changes().services().stream()
                    .noneMatch(step -> step.name().equals(link.service())))
        .toList();
  }

  private String projectName() {
    return project.containers().getFirst().container().project();
  }

  private String describe(NodeId node, List<Link> links) {
    return (checks.hiddenFromAuthor().contains(NodeChecks.Hidden.CONTAINERS)
            ? "other containers"
            : NodeFacts.joinFirstFew(
                links.stream().map(Link::container).distinct().sorted().toList()))
        + " on "
        + nodes.name(node);
  }
}
