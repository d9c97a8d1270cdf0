package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentState;
import io.skep.entity.deployment.ImageStep;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.Default;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.Sealed;
import io.skep.model.image.BuildTag;
import io.skep.model.image.PinnedImage;
import io.skep.model.inventory.Inventories;
import io.skep.model.spec.ImageTracking;
import io.skep.model.spec.PullPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.container.ImageName;
import io.skep.model.stack.StackService;
import io.skep.orchestrator.deploy.draft.LocalBuilds.Build;
import io.skep.orchestrator.deploy.draft.StackImages.ImageAccess;
import io.skep.orchestrator.deploy.draft.StackOptions.Pin;
import io.skep.state.SlotHistory;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The facts about one service's image on which {@link ImageChoice} decides, and the queries that
 * gather them. A "pin" names an image by its ID, so that nodes copy it without a registry. A
 * "build" is an image that is on a node. A "verdict" is a registry's answer to whether an image can
 * be pulled. The "hints" come from the deploying client: "built" images are not looked up in a
 * registry, and "buildable" ones have a build section. Constraints make nodes "eligible".
 */
final class ServiceImage {
  private static final int MAX_LOOKUP_NODES = 4;

  final StackImages stack;
  final ServiceSpec declared; // from the stack's files
  final @Nullable Service current;
  final String declaredName;
  final String name;
  final ImageAccess access; // what the user's permissions allow
  final PullPolicy policy;
  final NodeFacts nodes;
  final List<Task> tasks; // those that are meant to run
  private @Nullable LocalBuilds builds;

  ServiceImage(StackImages stack, StackService service) {
    SwarmView view = stack.view();
    this.stack = stack;
    this.declared = service.spec();
    this.current = currentService(view, service).orElse(null);
    this.declaredName = DeclaredSpec.imageInFile(declared);
    this.name = ImageName.familiar(declaredName);
    this.access = stack.access().apply(service);
    this.policy =
        stack.options().keptImages().policy(declared, current == null ? null : current.spec());
    this.nodes = new NodeFacts(view, Inventories.NONE);
    this.tasks = allTasks().filter(Task::isRunnable).toList();
  }

  static Optional<Service> currentService(SwarmView view, StackService service) {
    return view.serviceNamed(service.name()).flatMap(view::service).map(Versioned::value);
  }

  String service() {
    return String.valueOf(declared.name());
  }

  LocalBuilds builds() {
    if (builds == null) {
      builds =
          new LocalBuilds(
              stack.view(),
              stack.facts(),
              localName(),
              nodes.eligible(declared).stream()
                  .filter(id -> !nodes.node(id).isDrained())
                  .collect(Collectors.toCollection(TreeSet::new)));
    }
    return builds;
  }

  /** Returns the image's name on a manager: a temporary build tag, if it was just built. */
  private String localName() {
    String build = stack.hints().buildId();
    return isBuilt() && !build.isEmpty() ? BuildTag.forImage(name, build) : name;
  }

  /** Returns the build to pin, if any. IMAGE_PINS is the default of pinning without --build. */
  Optional<Build> localBuild() {
    return builds()
        .choose(isBuilt() ? stack.hints().builderNode() : "")
        .filter(_ -> PinnedImage.isPinnableName(name) && mayPin())
        .filter(
            _ ->
                isBuilt()
                    || currentPin().isPresent()
                    || stack.view().hasAdopted(Default.IMAGE_PINS))
        .filter(_ -> isBuilt() || declared.label(ImageTracking.LABEL).isEmpty());
  }

  boolean isBuilt() {
    return stack.hints().built().contains(declaredName);
  }

  boolean isNameUnchanged() {
    return current != null && DeclaredSpec.hasImageName(current.spec(), name);
  }

  /** Returns the service's current pin, if the image name is unchanged. */
  Optional<Pin> currentPin() {
    return Optional.ofNullable(current)
        .filter(_ -> isNameUnchanged())
        .map(Service::spec)
        .flatMap(
            spec ->
                PinnedImage.of(spec.image())
                    .map(
                        it ->
                            new Pin(
                                it,
                                Objects.requireNonNullElse(
                                    DeclaredSpec.placement(spec).platforms(), List.of()))));
  }

  boolean hasDigest() {
    return current != null
        && isNameUnchanged()
        && currentPin().isEmpty()
        && current.spec().image().contains("@");
  }

  /** Whether the service keeps its image while its tag is unchanged, as under Compose. */
  boolean keepsImage() {
    return stack.options().keptImages().keepsImage(policy);
  }

  boolean wantsLatest() {
    return stack.options().keptImages().wantsLatest();
  }

  /** Whether to ignore the registry. A built image stays in use even if a registry has its name. */
  boolean skipsRegistry() {
    return isBuilt()
        || policy == PullPolicy.NEVER
        || (currentPin().isPresent()
            && !wantsLatest()
            && (keepsImage() || stack.hints().buildable().contains(declaredName)));
  }

  String registryAuth() {
    return stack.options().registryAuth().getOrDefault(declaredName, "");
  }

  Optional<RegistryVerdict> clientVerdict() {
    return stack.options().resolvedImages().containsKey(declaredName)
        ? Optional.of(RegistryVerdict.AVAILABLE)
        : Optional.ofNullable(stack.hints().registryErrors().get(declaredName))
            .map(RegistryVerdict::of);
  }

  RegistryVerdict registryVerdict() {
    return RegistryVerdict.best(responses())
        .or(this::clientVerdict)
        .orElse(RegistryVerdict.UNKNOWN);
  }

  private Stream<ImageFacts.RegistryResponse> responses() {
    return stack.facts().registries().getOrDefault(service(), List.of()).stream();
  }

  /** Returns the eligible nodes that lack the image, and that the registry has refused. */
  List<NodeId> refusedNodes() {
    return builds().nodesWithout(builds().eligibleNodes()).stream()
        .filter(
            node ->
                RegistryVerdict.best(responses().filter(response -> response.node().equals(node)))
                    .filter(RegistryVerdict::refuses)
                    .isPresent())
        .toList();
  }

  /** Whether {@link ImageChoice} has anything to decide for this service. */
  boolean needsDecision() {
    if (access == ImageAccess.NONE
        || !name.matches("\\w[\\w./:@-]*")
        || name.contains("/..")
        || PinnedImage.of(name).isPresent()) {
      return false;
    }
    // An image that was not built needs a decision only if no digest settles which one to run.
    boolean keepsCurrent =
        isNameUnchanged()
            && (stack.options().keepDigests() || (hasDigest() && clientVerdict().isEmpty()));
    return isBuilt()
        || (stack.hints().resolvesTags()
            && !keepsCurrent
            && (skipsRegistry() || !stack.options().resolvedImages().containsKey(declaredName)));
  }

  Stream<String> namesToQuery() {
    return Stream.concat(Stream.of(localName()), currentPin().stream().map(it -> it.image().tag()));
  }

  Stream<NodeId> nodesToQuery() {
    return Stream.concat(builds().managers(), builds().eligibleNodes().stream());
  }

  /**
   * Returns a registry lookup for nodes to make, if one is needed. They may succeed where the
   * client failed: with the service's stored credentials, their own, or a mirror.
   */
  Optional<StackImages.Lookup> lookup() {
    boolean isNeeded =
        clientVerdict()
            .map(
                verdict ->
                    switch (verdict.kind()) {
                      case UNAUTHORIZED -> true;
                      case UNREACHABLE, UNKNOWN ->
                          !isNameUnchanged() && localBuild().isEmpty() && !tasks.isEmpty();
                      case AVAILABLE, MISSING -> false;
                    })
            .orElse(true);
    if (!isNeeded || skipsRegistry() || name.matches("(sha256:)?[0-9a-f]{64}")) {
      return Optional.empty();
    }
    List<NodeId> lookupNodes =
        Stream.of(
                taskNodes().stream(),
                builds().eligibleNodes().stream(),
                builds().managers().sorted())
            .flatMap(some -> some)
            .filter(stack.facts().imagesByNode()::containsKey)
            .distinct()
            .limit(MAX_LOOKUP_NODES)
            .toList();
    return Optional.of(
        new StackImages.Lookup(
            service(), name, lookupNodes, registryAuth(), storedAuth().orElse(null)));
  }

  /** Returns the service's stored, encrypted credentials, if they are for this registry. */
  Optional<Sealed> storedAuth() {
    return Optional.ofNullable(current)
        .filter(it -> ImageName.shareRegistry(it.spec().image(), name))
        .map(Service::registryAuth);
  }

  boolean isClientUnauthorized() {
    return clientVerdict().filter(it -> it.kind() == RegistryVerdict.Kind.UNAUTHORIZED).isPresent();
  }

  List<NodeId> taskNodes() {
    return tasks.stream()
        .filter(Task::isRunning)
        .flatMap(task -> Stream.ofNullable(task.nodeId()))
        .sorted()
        .toList();
  }

  boolean mayPin() {
    return access == ImageAccess.PIN && stack.view().supports(Feature.IMAGE_SENDING);
  }

  /**
   * Whether a service without a pin gets none for this build. That is so if its tasks already run
   * the build, as a pin would only restart them, or if the build is no new release, because a
   * manager pulled it or had it before the tasks. Nodes of another platform keep their own images,
   * as does a node whose Compose containers the service takes over.
   */
  boolean staysUnpinned(Build build) {
    if (currentPin().isPresent()) {
      return false;
    }
    if (builds().hasOtherPlatform(build)) {
      return true;
    }
    if (current == null || !isNameUnchanged()) {
      return keepsImage()
          && ((current == null && policy == PullPolicy.TAKEN_OVER)
              || (build.image().pulled() && builds().differsOnSomeNode(build)));
    }
    List<Task> latestTasks = tasks.isEmpty() ? endedTasks() : tasks;
    boolean isRebuild = // built or tagged after a task was created
        !build.image().pulled()
            && latestTasks.stream()
                .anyMatch(
                    task -> task.createdAt().toEpochMilli() < build.image().builtOrTaggedAt());
    boolean isHealthy =
        !latestTasks.isEmpty() && tasks.stream().allMatch(Task::isRunning) && !mayUseNewNodes();
    return (allTasksRun(build) && !mayUseNewNodes())
        || (!wantsLatest()
            && !isRebuild
            && (isHealthy
                || (keepsImage()
                    && (build.image().pulled() || builds().differsOnSomeNode(build)))));
  }

  /** Returns the last tasks if the service was stopped or has completed; otherwise none. */
  private List<Task> endedTasks() {
    boolean isStopped = current != null && current.isStopped();
    List<Task> latestTasks =
        stack.view().serviceNamed(service()).stream()
            .flatMap(id -> SlotHistory.of(stack.view(), id, _ -> true).stream())
            .map(slot -> slot.current().task())
            .toList();
    return isStopped || latestTasks.stream().allMatch(task -> task.state() == TaskState.COMPLETE)
        ? latestTasks
        : List.of();
  }

  /** Returns the recent deployments that changed the service and sent this build to nodes. */
  List<Deployment> deploymentsThatSent(Build build) {
    String sendStep = ImageStep.STEP_NAME_PREFIX + new PinnedImage(name, build.image().id()).tag();
    return stack.view().shared().deployments().all().values().stream()
        .map(Versioned::value)
        // false: a step of the rollout, not of a rollback
        .filter(deployment -> deployment.finishedStep(sendStep, false).isPresent())
        .filter(
            deployment ->
                deployment.changes().services().stream()
                    .anyMatch(step -> step.changesService() && step.name().equals(service())))
        .filter(
            deployment ->
                deployment.state() != DeploymentState.SUCCEEDED || !hasKeptImage(deployment))
        .toList();
  }

  /**
   * Returns when the service stopped using the deployment's build: the creation time of the first
   * later task with the current image, or else the deployment's end.
   */
  Instant replacedAt(Deployment deployment) {
    return allTasks()
        .filter(this::hasCurrentPin)
        .map(Task::createdAt)
        .filter(deployment.updatedAt()::isBefore)
        .min(Comparator.naturalOrder())
        .orElse(deployment.updatedAt());
  }

  /** Whether the last task that the deployment started has the current pin. */
  private boolean hasKeptImage(Deployment deployment) {
    return allTasks()
        .filter(
            task ->
                task.createdAt().isAfter(deployment.origin().time())
                    && !task.createdAt().isAfter(deployment.updatedAt()))
        .max(Comparator.comparing(Task::createdAt))
        .filter(this::hasCurrentPin)
        .isPresent();
  }

  private Stream<Task> allTasks() {
    return stack.view().serviceNamed(service()).stream()
        .flatMap(id -> stack.view().tasksOf(id).stream())
        .map(id -> stack.view().task(id).orElseThrow().value());
  }

  private boolean hasCurrentPin(Task task) {
    return PinnedImage.ofTask(task.spec()).equals(currentPin().map(Pin::image));
  }

  boolean allTasksRun(Build build) {
    return !tasks.isEmpty() && tasks.stream().allMatch(task -> builds().isRunBy(task, build));
  }

  /** Whether scaling up or new constraints may put tasks on nodes without the image. */
  private boolean mayUseNewNodes() {
    return current != null
        && (excludesTaskNode()
            || declared.replicas().orElse(0L) > Math.max(1, current.spec().replicas().orElse(0L)));
  }

  /** Whether the new constraints exclude a node on which a task runs. */
  boolean excludesTaskNode() {
    return !nodes.eligible(declared).containsAll(taskNodes());
  }
}
