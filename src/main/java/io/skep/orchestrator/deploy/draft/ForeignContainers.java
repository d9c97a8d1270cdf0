package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.ServiceStep;
import io.skep.model.NodeId;
import io.skep.model.address.PublishLabels;
import io.skep.model.address.PublishScope;
import io.skep.model.inventory.BoundPort;
import io.skep.model.inventory.FoundContainer;
import io.skep.model.inventory.FoundContainer.Mounted;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.PublishMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.orchestrator.deploy.draft.NodeFacts.NodeContainer;
import io.skep.state.Endpoints;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Checks a planned deployment for containers and programs outside the swarm that use a service's
 * storage (volumes and host paths) or ports. Each step changes one service {@code from} one version
 * {@code to} another. A node's inventory is its report of its volumes, containers and open ports.
 */
record ForeignContainers(
    NodeChecks checks, NodeFacts nodes, ComposeProject project, DraftFindings findings) {
  /** Returns the fixed ports that the step starts publishing. */
  static Stream<PortConfig> newPorts(ServiceStep step) {
    List<String> old =
        Optional.ofNullable(step.from()).stream()
            .flatMap(from -> Endpoints.ports(from.spec()).stream())
            .map(ForeignContainers::portKey)
            .toList();
    return Optional.ofNullable(step.to()).stream()
        .flatMap(to -> Endpoints.ports(to.spec()).stream())
        .filter(port -> port.publishedPort() != 0 && !old.contains(portKey(port)));
  }

  static String portKey(PortConfig port) {
    return port.publishedPort() + "/" + Objects.requireNonNullElse(port.protocol(), "tcp");
  }

  void check() {
    List<NodeContainer> others =
        nodes.containers().stream()
            .filter(each -> each.container().mayRun() && !isTask(each.container()))
            .filter(each -> !project.isReplaced(each)) // by this deployment
            .toList();
    for (ServiceStep step : checks.createAndUpdateSteps()) {
      ServiceSpec spec = checks.spec(step);
      Set<NodeId> eligible = nodes.eligible(spec);
      for (Storage storage : Storage.addedBy(step)) {
        // mayLeaveData: a label lets its tasks start anywhere, regardless of their data
        if (storage.writable() && !VolumeChecks.mayStartWithoutData(spec)) {
          others.stream()
              .filter(each -> eligible.contains(each.node()) || isRemote(each.node(), storage))
              .forEach(each -> checkWriter(step, storage, each));
        }
      }
      newPorts(step).forEach(port -> checkPort(step, port, eligible, others));
    }
  }

  /** Whether it is a task of a changed service, which {@link SecondWriterCheck} covers instead. */
  private boolean isTask(FoundContainer container) {
    return container.project().isEmpty()
        && checks.createAndUpdateSteps().stream()
            .anyMatch(step -> step.id().value().equals(container.service()));
  }

  private boolean isRemote(NodeId node, Storage storage) {
    return Objects.requireNonNull(nodes.inventories().byNode().get(node))
        .volume(storage.source())
        .filter(volume -> volume.remote()) // on network storage, so all nodes reach it
        .isPresent();
  }

  /**
   * Reports a second writer. Programs often share a directory, so for a host path it is only a
   * warning, unless the container looks like another instance of the service.
   */
  private void checkWriter(ServiceStep step, Storage storage, NodeContainer other) {
    FoundContainer container = other.container();
    boolean isSameProgram =
        SecondWriterCheck.sameProgram(container.image(), checks.spec(step).image());
    for (Mounted mount : container.mounts()) {
      boolean isSame = mount.source().equals(storage.source());
      if (mount.writable()
          && SecondWriterCheck.mayHoldData(mount.source())
          && SecondWriterCheck.mayHoldData(storage.source())
          && (isSame || (isSameProgram && mount.overlaps(storage.source())))) {
        findings.refuseOrWarn(
            !storage.isPath() || isSameProgram || mount.target().equals(storage.target()),
            step.name(),
            "it would write to %s beside %s%s; %s, or label the service %s=freely if they can share it"
                .formatted(
                    storage.describe(),
                    describe(other),
                    container.running() ? "" : ", which its restart policy starts with the engine",
                    container.running() ? "stop that" : "remove that",
                    DataPolicy.LABEL));
      }
    }
  }

  /** Reports a port in use. One held by a program is only a warning while a node has it free. */
  private void checkPort(
      ServiceStep step, PortConfig port, Set<NodeId> eligible, List<NodeContainer> others) {
    PublishScope addresses = PublishLabels.of(checks.spec(step).labels()).scope(port);
    Set<NodeId> needed = new TreeSet<>(nodes.inventories().byNode().keySet());
    if (PublishMode.HOST.is(port.publishMode())) { // otherwise the routing mesh binds on all nodes
      needed.retainAll(eligible);
    }
    List<NodeContainer> holders =
        others.stream()
            .filter(each -> needed.contains(each.node()))
            .filter(each -> collides(each.container().ports(), port, addresses))
            .toList();
    List<NodeId> listening =
        needed.stream()
            .filter(
                id ->
                    collides(
                        Objects.requireNonNull(nodes.inventories().byNode().get(id)).listeners(),
                        port,
                        addresses))
            .toList();
    List<String> users =
        Stream.concat(
                holders.stream().map(this::describe),
                listening.stream().map(id -> "a program on " + nodes.name(id)))
            .toList();
    if (!users.isEmpty()) {
      findings.refuseOrWarn(
          checks.usesComposeFormat() && (!holders.isEmpty() || listening.size() == needed.size()),
          step.name(),
          "port %s is in use by %s; stop that, or publish another port"
              .formatted(portKey(port), NodeFacts.joinFirstFew(users)));
    }
  }

  private static boolean collides(List<BoundPort> bound, PortConfig port, PublishScope addresses) {
    return bound.stream()
        .filter(each -> each.port().equals(portKey(port)))
        .anyMatch(
            each ->
                each.address().isEmpty()
                    || addresses.contains(InetAddress.ofLiteral(each.address())));
  }

  private String describe(NodeContainer each) {
    String project = each.container().project();
    return (checks.mayNameContainers() // whether the user may see their names
            ? "the container "
                + each.container().name()
                + (project.isEmpty() ? "" : " of the Compose project " + project)
            : "a container outside of the swarm")
        + " on "
        + nodes.name(each.node());
  }
}
