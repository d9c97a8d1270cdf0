package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.ContainerStep;
import io.skep.entity.deployment.ServiceStep;
import io.skep.model.Feature;
import io.skep.model.Immutable;
import io.skep.model.NodeId;
import io.skep.model.inventory.FoundContainer;
import io.skep.model.inventory.FoundContainer.Mounted;
import io.skep.model.inventory.Inventory;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.stack.Dependency;
import io.skep.orchestrator.deploy.ExclusiveResources;
import io.skep.orchestrator.deploy.draft.NodeChecks.Hidden;
import io.skep.orchestrator.deploy.draft.NodeFacts.NodeContainer;
import io.skep.state.Endpoints;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * All containers, on any node, that Docker Compose has created from a stack's files. Checks that
 * the stack does not run beside them or lose their data, and lists those to stop in a takeover
 * ({@code --take-over}, in which the stack replaces them). The draft is the planned deployment,
 * with one step per service. "May run" means running, or due to restart with its engine.
 */
record ComposeProject(
    NodeChecks checks, NodeFacts nodes, DraftFindings findings, List<NodeContainer> containers) {
  static final String OTHER_PROJECT_HINT =
      "if this is another project, set COMPOSE_PROJECT_NAME=%s";

  static ComposeProject find(NodeChecks checks, NodeFacts nodes, DraftFindings findings) {
    List<NodeContainer> containers = nodes.containers();
    String name =
        checks.projects().stream()
            .flatMap(
                candidate ->
                    containers.stream()
                        .map(NodeContainer::container)
                        .filter(
                            it ->
                                candidate.equals(it.project()) || candidate.equals(it.directory())))
            .map(FoundContainer::project)
            .findFirst()
            .orElse(null);
    return new ComposeProject(
        checks,
        nodes,
        findings,
        containers.stream().filter(each -> each.container().project().equals(name)).toList());
  }

  /** Returns the containers that the step's service replaces. */
  List<NodeContainer> replacedBy(ServiceStep step) {
    if (step.action() == ServiceStep.Action.REMOVE) {
      return List.of();
    }
    List<NodeContainer> ofService =
        containers.stream()
            .filter(
                it ->
                    step.name().equals(ComposeService.fullName(stack(), it.container().service())))
            .toList();
    // The project may also run on hosts that the service's constraints exclude; ignore those.
    Set<NodeId> eligible = ofService.isEmpty() ? Set.of() : nodes.eligible(checks.spec(step));
    List<NodeContainer> onEligible =
        ofService.stream().filter(each -> eligible.contains(each.node())).toList();
    List<NodeContainer> selected = onEligible.isEmpty() ? ofService : onEligible;
    Set<NodeId> activeNodes =
        nodesOf(selected.stream().filter(each -> each.container().mayRun()).toList());
    return selected.stream()
        .filter(each -> activeNodes.isEmpty() || activeNodes.contains(each.node()))
        .toList();
  }

  boolean isReplaced(NodeContainer container) {
    return steps().stream().anyMatch(step -> replacedBy(step).contains(container));
  }

  /** Returns the container's anonymous volumes that a new service would reuse. */
  List<Mounted> anonymousVolumes(ServiceStep step, FoundContainer container) {
    if (step.action() != ServiceStep.Action.CREATE
        || checks
            .spec(step)
            .label(AnonymousVolumes.LABEL)
            .filter(AnonymousVolumes.DISCARD::equals)
            .isPresent()) {
      return List.of();
    }
    return container.mounts().stream()
        .filter(Mounted::anonymous)
        .filter(
            found ->
                ExclusiveResources.mounts(checks.spec(step).taskTemplate())
                    .noneMatch(
                        it -> !it.mountsAnonymousVolume() && found.target().equals(it.target())))
        .toList();
  }

  List<ContainerStep> stopSteps() {
    return steps().stream()
        .filter(_ -> checks.replacesProject())
        .flatMap(
            step ->
                replacedBy(step).stream()
                    .filter(it -> it.container().mayRun())
                    .map(it -> stopStep(step, it)))
        .toList();
  }

  private ContainerStep stopStep(ServiceStep step, NodeContainer onNode) {
    FoundContainer container = onNode.container();
    return new ContainerStep(
        onNode.node(),
        nodes.name(onNode.node()),
        container.id(),
        container.name(),
        container.project(),
        step.name(),
        step.dependencies().stream().map(Dependency::service).toList(),
        container.running(),
        container.restart());
  }

  void check() {
    steps().forEach(step -> replacedBy(step).forEach(each -> checkMounts(step, each)));
    if (checks.replacesProject()) {
      checkTakeOver();
      return;
    }
    List<NodeId> unresponsive = nodes.unresponsive(nodes.view().nodes().keySet());
    if (containers.isEmpty()
        && !unresponsive.isEmpty()
        && checks.usesComposeFormat()
        && isNewStack()) {
      findings.warn(
          "stack " + stack(),
          nodes.noResponseMessage(unresponsive)
              + "; if Compose runs the project there, the stack lacks its data");
    }
    List<NodeContainer> running =
        replacedContainers().stream().filter(it -> it.container().mayRun()).toList();
    if (!running.isEmpty()) {
      findings.refuse(
          subject(),
          "it has %s, which would run beside the stack; --take-over stops them and keeps their volumes%s"
              .formatted(describe(running), otherProjectHint()));
    } else if (!withAnonymousVolumes().isEmpty()) {
      findings.refuse(
          subject(),
          "it has data in the anonymous volumes of %s; --take-over keeps them, and docker compose down gives them up%s"
              .formatted(describe(withAnonymousVolumes()), otherProjectHint()));
    }
  }

  private void checkTakeOver() {
    if (!nodes.view().supports(Feature.TAKE_OVERS)) {
      findings.refuse("--take-over", Feature.TAKE_OVERS.unsupportedRejection().message());
    }
    List<NodeId> unresponsive = nodes.unresponsive(nodes.view().nodes().keySet());
    if (containers.isEmpty() && !unresponsive.isEmpty()) {
      findings.refuseOrWarn(
          steps().stream().anyMatch(step -> step.action() == ServiceStep.Action.CREATE),
          "--take-over",
          "no node has the project, but %s; bring it back, or drain it"
              .formatted(nodes.noResponseMessage(unresponsive)));
    } else if (containers.isEmpty()) {
      findings.note("--take-over", "no node has a container of the project");
    } else if (!unresponsive.isEmpty()) {
      findings.warn(
          "--take-over",
          nodes.noResponseMessage(unresponsive)
              + ", so containers that the project has there are not stopped");
    }
    // The deploying user (the author) may lack the right to use volumes outside the stack.
    if (!withAnonymousVolumes().isEmpty() && checks.hiddenFromAuthor().contains(Hidden.VOLUMES)) {
      findings.refuse(subject(), "taking over its anonymous volumes needs the right use:volume");
    }
    for (ServiceStep step : steps()) {
      if (nodesOf(replacedBy(step)).size() > 1 && !checks.spec(step).isGlobal()) {
        findings.refuse(
            step.name(),
            "the project has %s; constrain it to the node whose containers it takes over"
                .formatted(describe(replacedBy(step))));
      } else if (step.action() == ServiceStep.Action.CREATE
          && !nodes.eligible(checks.spec(step)).containsAll(nodesOf(replacedBy(step)))) {
        findings.warn(
            step.name(),
            "it cannot stay on %s, so its image and its ports are those of another node"
                .formatted(nodes.names(nodesOf(replacedBy(step)))));
      }
    }
    steps().forEach(step -> replacedBy(step).forEach(each -> checkName(step, each.container())));
    replacedContainers().forEach(this::checkWritableLayer);
    List<NodeContainer> others =
        containers.stream().filter(it -> it.container().mayRun() && !isReplaced(it)).toList();
    if (!others.isEmpty()) {
      findings.warn(
          subject(),
          "no service takes the place of %s, which stay and cannot reach the stack"
              .formatted(describe(others)));
    }
  }

  /** Warns if the container's name will not resolve to its task, as after Compose 1 or a rename. */
  private void checkName(ServiceStep step, FoundContainer old) {
    ServiceSpec spec = checks.spec(step);
    TaskSpec task = Objects.requireNonNull(spec.taskTemplate());
    boolean isAlias =
        Endpoints.networks(spec).stream()
            .anyMatch(it -> it.aliases() != null && it.aliases().contains(old.name()));
    ComposeService.containerName(
            step.name(), Immutable.sortedOrEmpty(spec.labels()), task, old.slot())
        .filter(name -> !name.equals(old.name()) && !isAlias)
        .ifPresent(
            name ->
                findings.warn(
                    "container " + old.name(),
                    "its name will not lead to the task, which has the name %s; if anything uses the old one, set it as container_name or as a network alias"
                        .formatted(name)));
  }

  /** Warns of files outside volumes. Advises by ID, as the name will then refer to the task. */
  private void checkWritableLayer(NodeContainer onNode) {
    FoundContainer container = onNode.container();
    Objects.requireNonNull(nodes.inventories().byNode().get(onNode.node())).files().stream()
        .filter(files -> files.container().equals(container.id()))
        .forEach(
            files ->
                findings.warn(
                    "container " + container.name(),
                    "%s, which the stack does not get; if they matter, copy them into a volume with docker cp %.12s:PATH"
                        .formatted(describe(files), container.id())));
  }

  private static String describe(Inventory.OwnFiles files) {
    int more = files.count() - files.paths().size();
    return files.count() < 0
        ? "docker diff took too long to tell whether it has files outside of its volumes"
        : "it has files outside of its volumes (%s%s)"
            .formatted(String.join(", ", files.paths()), more > 0 ? " and " + more + " more" : "");
  }

  /**
   * Refuses a mount that would start empty where the old container has data, as happens when the
   * same files are deployed under another project name or from another directory. A volume that has
   * only the old project's name prefix is exempt.
   */
  private void checkMounts(ServiceStep step, NodeContainer onNode) {
    ServiceSpec spec = checks.spec(step);
    boolean isRenamed = !onNode.container().project().equals(stack());
    for (Storage storage : Storage.addedBy(step)) {
      boolean isMissing =
          !Objects.requireNonNull(nodes.inventories().byNode().get(onNode.node()))
              .has(storage.source());
      onNode.container().mounts().stream()
          .filter(old -> old.target().equals(storage.target()) && isMissing && storage.local())
          .filter(
              old -> Storage.of(spec).stream().noneMatch(it -> it.source().equals(old.source())))
          .filter(old -> !checks.composeVolumeName(storage.source()).contains(old.source()))
          .filter(
              _ ->
                  !VolumeChecks.mayStartWithoutData(spec)
                      && (isRenamed || onNode.container().mayRun()))
          .forEach(
              old ->
                  findings.refuse(
                      step.name(),
                      "%s does not exist, and %s has its data in %s; mount that, or label the service %s=freely to start without them"
                          .formatted(
                              storage.describe(),
                              describe(List.of(onNode)),
                              old.source(),
                              DataPolicy.LABEL)));
    }
  }

  private boolean isNewStack() {
    return steps().stream().allMatch(step -> step.action() == ServiceStep.Action.CREATE);
  }

  private List<NodeContainer> replacedContainers() {
    return steps().stream().flatMap(step -> replacedBy(step).stream()).toList();
  }

  private List<NodeContainer> withAnonymousVolumes() {
    return steps().stream()
        .flatMap(
            step ->
                replacedBy(step).stream()
                    .filter(it -> !anonymousVolumes(step, it.container()).isEmpty()))
        .toList();
  }

  static Set<NodeId> nodesOf(List<NodeContainer> containers) {
    return containers.stream()
        .map(NodeContainer::node)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private String describe(List<NodeContainer> containers) {
    return nodesOf(containers).stream()
        .map(
            node ->
                NodeFacts.joinFirstFew(
                        containers.stream()
                            .filter(each -> each.node().equals(node))
                            .map(each -> each.container().name())
                            .toList())
                    + " on "
                    + nodes.name(node))
        .collect(Collectors.joining(" and "));
  }

  private String otherProjectHint() {
    return containers.getFirst().container().project().equals(stack())
        ? ""
        : "; " + OTHER_PROJECT_HINT.formatted(stack());
  }

  private String subject() {
    return "Compose project " + containers.getFirst().container().project();
  }

  private List<ServiceStep> steps() {
    return checks.draft().changes().services();
  }

  private String stack() {
    return checks.draft().spec().stack();
  }
}
