package io.skep.orchestrator.deploy.draft;

import static java.util.Objects.requireNonNull;

import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentSpec;
import io.skep.entity.deployment.DeploymentState;
import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.deployment.ServiceStep.Action;
import io.skep.entity.deployment.ServiceStep.Version;
import io.skep.entity.deployment.StackChanges;
import io.skep.entity.deployment.StackChanges.NewNetwork;
import io.skep.entity.deployment.StackChanges.SharedObject;
import io.skep.entity.service.AutomatedSpecs;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.task.Task;
import io.skep.model.EntityKind;
import io.skep.model.Feature;
import io.skep.model.Meta;
import io.skep.model.NetworkId;
import io.skep.model.Sealed;
import io.skep.model.SecretBox;
import io.skep.model.ServiceId;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.NetworkRequest;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.RestartLabel;
import io.skep.model.spec.Schedule;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateStatus;
import io.skep.model.spec.validation.NetworkSpecs;
import io.skep.model.spec.validation.ServiceSpecs;
import io.skep.model.stack.Dependency;
import io.skep.model.stack.StackPayload;
import io.skep.model.stack.StackService;
import io.skep.model.stack.StackSpec;
import io.skep.orchestrator.deploy.ExitedServices;
import io.skep.orchestrator.deploy.JobOutcome;
import io.skep.state.Deployments;
import io.skep.state.SlotHistory;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans a deployment (a "draft") by comparing a stack's files with the swarm. Each service gets a
 * step {@code from} its current version {@code to} a new one. Problems refuse the deployment;
 * warnings do not. Single-use.
 */
public final class StackDraft {
  private static final String ORPHAN_WARNING =
      " is not in the files, and stays; --prune removes it";

  private final StackSpec stack;
  private final StackOptions options;
  private final Context context;
  private final PayloadVersions payloads; // the secrets and configs
  private final List<NewNetwork> networks = new ArrayList<>();
  private final Map<String, ServiceStep> steps = new LinkedHashMap<>();
  private final Set<String> visited = new HashSet<>();
  private final List<String> warnings = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private SwarmView view; // the swarm's state, plus the objects that the plan creates

  /** What planning needs: encryption, new IDs, validation, history, and the request's metadata. */
  public record Context(
      SecretBox secretBox,
      Supplier<String> ids,
      SpecCheck validator,
      PlanningHistory history,
      Meta meta) {}

  private StackDraft(SwarmView view, StackSpec stack, StackOptions options, Context context) {
    this.view = view;
    this.stack = stack;
    this.options = options;
    this.context = context;
    this.payloads = new PayloadVersions(view, stack, context.secretBox(), context.ids());
  }

  /** Compares the stack with the swarm. Each service's step comes after its dependencies. */
  public static Draft of(
      SwarmView view, DeploymentSpec spec, StackSpec stack, StackOptions options, Context context) {
    return new StackDraft(view, stack, options, context).draft(spec);
  }

  private Draft draft(DeploymentSpec spec) {
    stack.networks().forEach(this::planNetwork);
    stack.secrets().forEach(each -> planPayload(EntityKind.SECRET, each));
    stack.configs().forEach(each -> planPayload(EntityKind.CONFIG, each));
    DeclaredVolumes declared = new DeclaredVolumes(view, warnings, problems);
    List<StackChanges.NewVolume> volumes =
        declared.volumesToCreate(
            stack, name -> payloads.named(EntityKind.SECRET, name), context.ids());
    view =
        new SimulatedCreations(networks, payloads.steps, volumes)
            .applyTo(view, context.meta(), problems::add);
    if (problems.isEmpty()) {
      stack.services().stream()
          .sorted(Comparator.comparing(StackService::name))
          .forEach(this::visit);
      new TreeMap<>(view.serviceNames()).forEach(this::planOrphan);
    }
    // A step that changes nothing becomes KEEP, but jobs run again if any service changes.
    boolean changesServices = steps.values().stream().anyMatch(step -> !isNoOp(step));
    List<ServiceStep> services =
        steps.values().stream()
            .map(
                step ->
                    isNoOp(step) && !(changesServices && isJobWithoutCron(step))
                        ? new ServiceStep(
                            step.id(),
                            step.name(),
                            Action.KEEP,
                            null,
                            null,
                            step.dependencies(),
                            null)
                        : withKeepVolumesLabel(step))
            .toList();
    services.forEach(this::warnOfFallback);
    new VolumeChecks(view, services, warnings, problems).check();
    new ClusterMountChecks(view, services, warnings, problems)
        .check(stack.name(), "create it, or declare it with x-cluster-spec");
    if (options.prune()) {
      declared.warnOfOrphans(stack);
    }
    if (problems.isEmpty()) {
      // writes to another service's storage
      new SecondWriterCheck(services, warnings, problems).check(view, stack.name());
    }
    StackChanges changes =
        new StackChanges(
            networks,
            payloads.steps,
            services,
            options.prune() ? payloads.outdated : List.of(),
            volumes);
    return new Draft(spec, changes, view, payloads.compared, warnings, problems);
  }

  /**
   * Adds the label that keeps anonymous volumes, only to a step that changes its service anyway.
   * The label alone must not cause a deployment, which would run the stack's jobs.
   */
  private ServiceStep withKeepVolumesLabel(ServiceStep step) {
    Version to = step.to();
    return to != null
            && options.keepsVolumes()
            && view.supports(Feature.ANONYMOUS_VOLUMES)
            && to.spec().label(AnonymousVolumes.LABEL).isEmpty()
        ? step.withSpec(to.spec().withLabel(AnonymousVolumes.LABEL, AnonymousVolumes.KEEP))
        : step;
  }

  // The fallback is the revision that a rollback restores instead of a paused update's.
  private void warnOfFallback(ServiceStep step) {
    Version fallback = step.fallback();
    if (fallback != null) {
      warnings.add(
          "%s has a paused update; if this deployment is rolled back, it returns to revision %d"
              .formatted(step.name(), fallback.revision()));
    }
  }

  private void planNetwork(NetworkRequest request) {
    NetworkSpec spec = request.spec();
    String name = String.valueOf(spec.name());
    Optional<String> existing = view.shared().named(EntityKind.NETWORK, name);
    if (existing.isPresent()) {
      NetworkSpec current =
          requireNonNull(view.shared().networks().get(new NetworkId(existing.get())))
              .value()
              .spec();
      List<String> differences = NetworkDifferences.between(current, spec);
      if (!differences.isEmpty()) {
        boolean isRefused =
            hasCurrentComposeRules() && NetworkDifferences.lacksSubnet(current, spec);
        (isRefused ? problems : warnings)
            .add(
                ("network %s exists with other settings (%s), and stays as it is; to replace it,"
                        + " give it another name in the files, or remove the stack first")
                    .formatted(name, String.join(", ", differences)));
      }
    } else if (!request.hasSwarmScope()) {
      problems.add(
          "network %s: driver %s (expected: overlay, or an external network of the swarm)"
              .formatted(name, spec.driver()));
    } else {
      NetworkSpecs.validate(spec)
          .ifPresentOrElse(
              fault -> problems.add("network " + name + ": " + fault.message()),
              () ->
                  networks.add(
                      new NewNetwork(
                          new SharedObject(EntityKind.NETWORK, context.ids().get(), name), spec)));
    }
  }

  /** Whether all services are from Compose files, converted by the rules of Skep 0.5.0 or later. */
  private boolean hasCurrentComposeRules() {
    return stack.services().stream()
        .allMatch(
            each ->
                each.legacySpec() == null
                    && each.spec().label(ComposeService.RULES_LABEL).isPresent());
  }

  private void planPayload(EntityKind kind, StackPayload payload) {
    payloads
        .add(kind, payload)
        .ifPresent(fault -> problems.add(kind + " " + payload.name() + ": " + fault.message()));
  }

  private void visit(StackService service) {
    if (visited.add(service.name())) {
      for (Dependency dependency : service.dependencies()) {
        stack.services().stream()
            .filter(other -> other.name().equals(dependency.service()))
            .forEach(this::visit);
      }
      planStep(service).ifPresent(step -> steps.put(step.name(), step));
    }
  }

  private Optional<ServiceStep> planStep(StackService service) {
    int problemsBefore = problems.size();
    Consumer<String> problem = message -> problems.add(service.name() + ": " + message);
    ServiceId id = view.serviceNamed(service.name()).orElse(null);
    Service current = id == null ? null : view.service(id).orElseThrow().value();
    if (current != null && !isOfStack(current)) {
      problem.accept("a service outside of the stack has this name");
      return Optional.empty();
    }
    if (current != null && current.awaitsPromotion()) {
      problem.accept(
          "canaries of an earlier update wait; promote them or roll the service back first");
    }
    String mode = ServiceMode.nameOf(ServiceSpecs.normalize(service.spec(), service.name()).mode());
    if (current != null && !mode.equals(ServiceMode.nameOf(current.spec().mode()))) {
      problem.accept(
          "service mode change is not allowed: the files make it %s%s; remove it first, or rename it"
              .formatted(
                  mode,
                  service.spec().runsToCompletion()
                      ? ", by its mode or by a service that awaits its completion"
                      : ""));
    }
    ServiceSpec completed =
        completeSpec(declaredSpec(service, id, current), current, warnings::add, problem);
    DeclaredSpec.relativeTargets(completed)
        .forEach(
            target -> problem.accept("mount target: " + target + " (expected: an absolute path)"));
    if (problems.size() > problemsBefore) {
      return Optional.empty();
    }
    Sealed auth = registryAuth(service.spec(), current);
    return context
        .validator()
        .validate(view, completed, id, problem)
        .map(
            spec ->
                id == null || current == null
                    ? new ServiceStep(
                        new ServiceId(context.ids().get()),
                        service.name(),
                        Action.CREATE,
                        null,
                        new Version(spec, auth, 0), // 0: no revision yet
                        service.dependencies(),
                        null)
                    : new ServiceStep(
                        id,
                        service.name(),
                        Action.UPDATE,
                        currentVersion(view, id),
                        new Version(
                            withForcedUpdate(
                                service,
                                id,
                                current,
                                DeclaredSpec.withPortOrderOf(current.spec(), spec)),
                            auth,
                            0),
                        service.dependencies(),
                        null,
                        isStuck(id, current)
                            ? context.history().rollbackTarget(view, id, current).orElse(null)
                            : null));
  }

  /**
   * Returns the spec that Skep 0.4.0 derives from the file (the "legacy" spec) if that keeps the
   * service's tasks, and otherwise this release's spec, so that upgrading Skep updates no services.
   */
  private ServiceSpec declaredSpec(
      StackService service, @Nullable ServiceId id, @Nullable Service current) {
    ServiceSpec legacySpec = service.legacySpec();
    if (legacySpec == null || current == null) {
      return service.spec();
    }
    return context
        .validator()
        .validate(view, completeSpec(legacySpec, current, _ -> {}, _ -> {}), id, _ -> {})
        .map(spec -> DeclaredSpec.withPortOrderOf(current.spec(), spec))
        .map(
            spec ->
                AutomatedSpecs.afterUpdate(
                    current, new UpdateService(spec, current.revision(), null)))
        .filter(spec -> DeclaredSpec.hasSameTasks(current.spec(), spec))
        .map(_ -> legacySpec)
        .orElse(service.spec());
  }

  /** Adds the image and the IDs of secrets and configs. */
  private ServiceSpec completeSpec(
      ServiceSpec declared,
      @Nullable Service current,
      Consumer<String> warning,
      Consumer<String> problem) {
    ServiceSpec currentSpec = current == null ? null : current.spec();
    return DeclaredSpec.resolveReferences(
        options
            .keptImages()
            .complete(
                new MountedImages(view, options).pinMounts(declared, currentSpec),
                currentSpec,
                options,
                view.supports(Feature.CONTAINER_OPTIONS),
                warning),
        payloads::named,
        missing ->
            problem.accept(missing + " not found (expected: an existing one, as it is external)"));
  }

  /**
   * Forces an update if a dependency with {@code restart: true} gets new tasks, or the service is
   * down. Also forces the retry of a paused update, which would otherwise continue with the tasks
   * that still serve instead of retrying the failed ones first.
   */
  private ServiceSpec withForcedUpdate(
      StackService service, ServiceId id, Service current, ServiceSpec spec) {
    TaskSpec task = DeclaredSpec.taskTemplate(spec);
    boolean dependencyChanged =
        service.dependencies().stream()
            .filter(Dependency::restart)
            .flatMap(each -> Stream.ofNullable(steps.get(each.service())))
            .anyMatch(
                other -> other.specs().map(DeclaredSpec::taskTemplate).distinct().count() > 1);
    boolean isSame = task.equals(current.spec().taskTemplate());
    boolean isRetry = isSame && isStuck(id, current);
    boolean isForced = isRetry || (isSame && (dependencyChanged || isDown(id, current)));
    long forceUpdate =
        isSame && !isForced
            ? task.forceUpdate()
            // present if a rollback has left it idle
            : ExitedServices.forceUpdateCounter(view, id, task, dependencyChanged)
                .orElse(task.forceUpdate() + (isForced ? 1 : 0));
    // As in Compose, an unchanged container is restarted, not replaced; the label marks that.
    // Otherwise carry over the label of earlier restarts, which the files do not have.
    Optional<String> restartLabel =
        isForced
                && !isRetry
                && ComposeService.hasComposeBehaviour(task)
                && view.supports(Feature.CONTAINER_REUSE)
            ? Optional.of(Long.toString(forceUpdate))
            : current.spec().label(RestartLabel.LABEL);
    ServiceSpec forced = spec.withTaskTemplate(task.withForceUpdate(forceUpdate));
    return RestartLabel.dropIfOutdated(
        current.spec(),
        restartLabel.map(it -> forced.withLabel(RestartLabel.LABEL, it)).orElse(forced));
  }

  /** Returns the encrypted auth. Reuses an equal stored one, as a new ciphertext would differ. */
  private @Nullable Sealed registryAuth(ServiceSpec declared, @Nullable Service current) {
    String requested = options.registryAuth().getOrDefault(DeclaredSpec.imageInFile(declared), "");
    Sealed stored = current == null ? null : current.registryAuth();
    return requested.isEmpty()
            || (stored != null && context.secretBox().decrypt(stored).equals(requested))
        ? stored
        : context.secretBox().seal(requested);
  }

  static Version currentVersion(SwarmView view, ServiceId id) {
    Service service = view.service(id).orElseThrow().value();
    return new Version(
        // how its tasks ended, if all have
        service.spec(), service.registryAuth(), service.revision(), ExitedServices.of(view, id));
  }

  private boolean isOfStack(Service service) {
    return service.spec().label(StackSpec.NAMESPACE).filter(stack.name()::equals).isPresent();
  }

  private void planOrphan(String name, ServiceId id) {
    Service service = view.service(id).orElseThrow().value();
    if (!isOfStack(service) || visited.contains(name)) {
      return;
    }
    if (options.prune()) {
      steps.put(
          name,
          new ServiceStep(
              id,
              name,
              Action.REMOVE,
              currentVersion(view, id),
              null,
              List.of(),
              new ServiceId(context.ids().get())));
    } else {
      warnings.add(name + ORPHAN_WARNING);
    }
  }

  static boolean isOrphanWarning(String warning) {
    return warning.endsWith(ORPHAN_WARNING);
  }

  /** Whether the step changes nothing, and the service has no failure that calls for a retry. */
  private boolean isNoOp(ServiceStep step) {
    Version to = step.to();
    Service current = view.service(step.id()).map(Versioned::value).orElse(null);
    return to != null
        && current != null
        && AutomatedSpecs.afterUpdate(
                current, new UpdateService(to.spec(), current.revision(), null))
            .equals(current.spec())
        && Objects.equals(to.registryAuth(), current.registryAuth())
        && !isStuck(step.id(), current)
        && !failedLastDeployment(step.id())
        && (!isJobWithoutCron(step) || JobOutcome.isComplete(view, step.id()));
  }

  /** Whether this service failed the last deployment and stayed so; a retry must then watch it. */
  private boolean failedLastDeployment(ServiceId id) {
    Deployments all = view.shared().deployments();
    return all.newestFirst(each -> each.spec().stack().equals(stack.name())).stream()
        .findFirst()
        .flatMap(all::get)
        .filter(last -> last.state() == DeploymentState.FAILED)
        .map(Deployment::failure)
        .filter(failure -> id.equals(failure.service()))
        .isPresent();
  }

  /** Whether a Compose service has failed or was stopped, and no restart policy will start it. */
  private boolean isDown(ServiceId id, Service service) {
    if (service.runsNoTasks()) { // stopped, or left idle by a rollback
      return service.hasUpdateMessage(UpdateStatus.FAILED_BEFORE_ROLLBACK);
    }
    List<Task> tasks =
        SlotHistory.of(view, id, _ -> true).stream().map(slot -> slot.current().task()).toList();
    return ComposeService.hasComposeBehaviour(DeclaredSpec.taskTemplate(service.spec()))
        && !service.spec().runsToCompletion()
        && !tasks.isEmpty()
        && (tasks.stream().anyMatch(task -> task.status().wasStoppedByUser())
            || tasks.stream()
                // wanted: its desired state is running
                .noneMatch(task -> task.isWanted() || task.state() == TaskState.COMPLETE));
  }

  /** Whether the update is paused, other than because a run-once program has completed. */
  private boolean isStuck(ServiceId id, Service service) {
    return service.hasPausedUpdate()
        && view.tasksOf(id).stream()
            .map(task -> view.task(task).orElseThrow().value())
            .noneMatch(
                task ->
                    task.revision() == service.revision() && task.state() == TaskState.COMPLETE);
  }

  /** Whether it is a job without a schedule; it runs in each deployment that changes a service. */
  private static boolean isJobWithoutCron(ServiceStep step) {
    return step.specs().allMatch(spec -> spec.runsToCompletion() && !Schedule.isSetOn(spec));
  }
}
