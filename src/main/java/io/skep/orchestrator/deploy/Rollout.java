package io.skep.orchestrator.deploy;

import static java.util.Objects.requireNonNull;

import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentCause;
import io.skep.entity.deployment.DeploymentEvent.DeploymentFailed;
import io.skep.entity.deployment.Operation;
import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.deployment.ServiceStep.Action;
import io.skep.entity.deployment.ServiceStep.Version;
import io.skep.entity.deployment.StackChanges;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceCommand.RemoveService;
import io.skep.entity.service.ServiceCommand.RollBackToRevision;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.service.ServiceDecider;
import io.skep.model.Decision;
import io.skep.model.Default;
import io.skep.model.DeploymentId;
import io.skep.model.Sealed;
import io.skep.model.ServiceId;
import io.skep.model.limit.Limits;
import io.skep.model.spec.BackupLabels;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.RebalanceLabel;
import io.skep.model.spec.Schedule;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.model.stack.Dependency;
import io.skep.orchestrator.UnstoppedTasks;
import io.skep.state.Deployments;
import io.skep.state.Deployments.Applied;
import io.skep.state.RollbackCredentials;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Evaluates a stack deployment in progress against one view (snapshot) of the swarm: which command
 * each service's step needs, which other services it must wait for, and whether it is ready.
 *
 * @param cause the deployment's ID, and whether it is rolling back
 * @param changes the deployment's changes, or their inverse if it has failed
 * @param rolledOut caches {@link ServiceWatch#isRolledOut}, which every dependent service needs
 */
public record Rollout(
    SwarmView view,
    DeploymentCause cause,
    Deployment deployment,
    StackChanges changes,
    Instant now,
    Limits limits,
    Map<ServiceId, Boolean> rolledOut) {
  public static Rollout of(SwarmView view, DeploymentId id, Instant now, Limits limits) {
    Deployments all = view.shared().deployments();
    Deployment deployment = all.get(id).orElseThrow();
    DeploymentFailed failure = deployment.failure();
    StackChanges changes =
        failure == null
            ? deployment.changes()
            : Reversal.of(
                deployment.changes(),
                step -> all.applied(new DeploymentCause(id, false), step.id()).isPresent(),
                failure.service());
    return new Rollout(
        view,
        new DeploymentCause(id, failure != null),
        deployment,
        changes,
        now,
        limits,
        new HashMap<>());
  }

  Optional<Service> service(ServiceStep step) {
    return view.service(step.id()).map(Versioned::value);
  }

  /** Whether the step for this object has finished in the current direction (forward or back). */
  boolean isFinished(String object) {
    return deployment.finishedStep(object, cause.rollback()).isPresent();
  }

  /** Whether the step changes its service, or a changed service needs it healthy or completed. */
  public boolean isChangedOrAwaited(ServiceStep step) {
    return step.changesService() || hasWaitingDependents(step);
  }

  boolean hasWaitingDependents(ServiceStep step) {
    return changes.services().stream()
        .filter(ServiceStep::changesService)
        .flatMap(other -> other.dependencies().stream())
        .anyMatch(
            each ->
                each.service().equals(step.name())
                    && each.condition() != Dependency.Condition.STARTED);
  }

  boolean isApplied(ServiceStep step) {
    return applied(step).isPresent();
  }

  private Optional<Applied> applied(ServiceStep step) {
    return view.shared().deployments().applied(cause, step.id());
  }

  /**
   * Returns the step's command; empty if it was already applied, or nothing has to change. A
   * Compose service that had already exited stays idle, so that it does not run a second time.
   */
  Optional<ServiceCommand> command(ServiceStep step) {
    if (isApplied(step) || isFinished(step.name())) {
      return Optional.empty();
    }
    return switch (step.action()) {
      case KEEP -> Optional.empty();
      case CREATE -> {
        Version to = requireNonNull(step.to());
        yield Optional.of(
            new CreateService(
                to.spec().withoutLabel(RebalanceLabel.LABEL), // no tasks to rebalance yet
                to.registryAuth(),
                ExitedServices.afterCreation(view, to, now)));
      }
      case REMOVE -> service(step).map(_ -> new RemoveService());
      case UPDATE -> service(step).flatMap(current -> update(step, current));
      case REVERT -> service(step).flatMap(current -> revert(step, current));
    };
  }

  private Optional<ServiceCommand> update(ServiceStep step, Service current) {
    Version to = requireNonNull(step.to());
    UpdateStatus idleStatus =
        ExitedServices.idleStatus(ExitedServices.afterUpdate(current, to), now);
    ServiceCommand update =
        new UpdateService(
            to.spec(),
            current.revision(),
            to.registryAuth(),
            UpdateService.Source.WHOLE_SPEC,
            idleStatus);
    return Optional.of(update)
        .filter(
            _ ->
                !new ServiceDecider(step.id().value())
                    .decide(current, update)
                    .equals(Decision.noChange()));
  }

  private Optional<ServiceCommand> revert(ServiceStep step, Service current) {
    Version to = Reversal.target(step, current);
    // REVERT restores an earlier spec. 'skep undo' chose the credentials in its plan; a rollback
    // after a failure chooses them here.
    Sealed auth =
        cause.rollback() && RollbackCredentials.keepsRegistryAuth(view, step.id(), to.spec())
            ? current.registryAuth()
            : to.registryAuth();
    boolean isJob = current.spec().runsToCompletion();
    boolean isAlreadyReverted =
        to.spec().equals(current.spec())
            && (cause.rollback() || Objects.equals(auth, current.registryAuth()))
            && (!isJob || JobOutcome.isComplete(view, step.id()));
    // An exited Compose service or a job stays idle; any other service begins a rolling rollback.
    UpdateStatus status =
        Objects.requireNonNullElse(
            ExitedServices.idleStatus(ExitedServices.afterRevert(view, step, step.id()), now),
            new UpdateStatus(
                isJob ? UpdateState.ROLLBACK_COMPLETED : UpdateState.ROLLBACK_STARTED,
                now,
                isJob ? now : null,
                UpdateStatus.DEPLOYMENT_ROLLED_BACK));
    return isAlreadyReverted || to.revision() == current.revision()
        ? Optional.empty()
        : Optional.of(
            new RollBackToRevision(to.spec(), to.revision(), current.revision(), status, auth));
  }

  /** Returns the step's readiness; empty before it starts. READY waits for old tasks to stop. */
  public Optional<Readiness> readiness(ServiceStep step) {
    return taskReadiness(step)
        .map(
            tasks ->
                tasks.state() == Readiness.State.READY && holdsStorage(step)
                    ? awaitOldTasks(step, "its old tasks stop")
                    : tasks)
        .map(
            tasks ->
                tasks.state() == Readiness.State.READY ? awaitTaskStop(step).orElse(tasks) : tasks)
        .or(() -> awaitLingeringTasks(step));
  }

  /** Returns a waiting state if the step waits only for old tasks that still use its storage. */
  private Optional<Readiness> awaitLingeringTasks(ServiceStep step) {
    if (ExclusiveResources.newlyWrittenStorage(step).isEmpty() || !blockers(step).isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(new LingeringWriters(view, changes).servicesBlocking(step))
        .filter(names -> !names.isEmpty())
        .map(
            names ->
                awaitOldTasks(
                    step, "the old tasks of " + String.join(", ", names) + " stop first"));
  }

  /**
   * Whether the step's tasks still use storage that another step takes. Any storage of a removed
   * service counts, because the next deployment may take it.
   */
  private boolean holdsStorage(ServiceStep step) {
    return (step.action() == Action.REMOVE && ExclusiveResources.hasLiveWriter(view, step.id()))
        || changes.services().stream()
            .anyMatch(
                taker ->
                    ExclusiveResources.stillWrites(view, step, taker)
                        || new VolumeHandover(view, step, taker).isStillInUse());
  }

  /** Returns a state that waits for old tasks to release storage, and fails after the timeout. */
  private Readiness awaitOldTasks(ServiceStep step, String detail) {
    Instant since =
        Stream.concat(
                service(step).map(Service::updatedAt).stream(),
                applied(step).map(Applied::time).stream())
            .reduce(deployment.updatedAt(), (one, other) -> one.isAfter(other) ? one : other);
    Instant deadline = since.plusSeconds(deployment.spec().timeoutSeconds());
    String unresponsiveNote =
        ExclusiveResources.unresponsiveNodes(view, step.id()).stream()
            .map(name -> "; " + name + " does not answer")
            .collect(Collectors.joining());
    return now.isBefore(deadline)
        ? new Readiness(Readiness.State.STARTING, detail + unresponsiveNote, causeIndex(), deadline)
        : readinessOf(
            Readiness.State.FAILED,
            "an old task is not known to have ended, and may still write to its volume"
                + unresponsiveNote);
  }

  private Optional<Readiness> taskReadiness(ServiceStep step) {
    if (command(step).isPresent()
        || (!step.changesService() && !unmetDependencies(step).isEmpty())) {
      return Optional.empty();
    }
    Service service = service(step).orElse(null);
    if (service == null) {
      return Optional.of(
          step.action() == Action.REMOVE
              ? readinessOf(Readiness.State.READY, "removed")
              : removedFailure());
    }
    if (step.stopsService()) {
      return Optional.of(stopReadiness(step, service));
    }
    // Wait for a backup job that a user restarts, because the user relies on its result.
    boolean isManualBackup =
        deployment.spec().operation() == Operation.RESTART
            && step.changesService()
            && !cause.rollback()
            && BackupLabels.isBackup(service.spec());
    // Any other cron job is ready at once, unless the swarm's defaults say to watch its first run.
    if (!Schedule.isSetOn(service.spec()) || hasWaitingDependents(step) || isManualBackup) {
      return Optional.of(watch(step).readiness());
    }
    return Optional.of(
        step.changesService() && !cause.rollback() && view.hasAdopted(Default.WATCH_FIRST_RUN)
            ? watch(step).firstRunReadiness()
            : readinessOf(Readiness.State.READY, "scheduled"));
  }

  /** A stop waits for each task's grace period plus the timeout, unless its node is down. */
  private Readiness stopReadiness(ServiceStep step, Service service) {
    if (!service.isStopped()) {
      return readinessOf(Readiness.State.FAILED, "another request has started it meanwhile");
    }
    UnstoppedTasks tasks = UnstoppedTasks.of(view, step.id());
    Instant since = applied(step).map(Applied::time).orElse(deployment.updatedAt());
    return tasks
        .reachable()
        .map(
            task ->
                since
                    .plus(RemovalOrder.gracePeriod(task))
                    .plusSeconds(deployment.spec().timeoutSeconds()))
        .filter(now::isBefore)
        .max(Instant::compareTo)
        .map(
            deadline ->
                new Readiness(
                    Readiness.State.STARTING,
                    tasks.describe().orElseThrow(),
                    causeIndex(),
                    deadline))
        .orElseGet(() -> readinessOf(Readiness.State.READY, "stopped"));
  }

  /** Returns a failure of a changed service that has occurred since it was ready, if any. */
  Optional<Readiness> laterFailure(ServiceStep step) {
    if (step.to() == null
        || step.stopsService()
        || step.specs().anyMatch(ServiceSpec::runsToCompletion)) {
      return Optional.empty();
    }
    return service(step).isEmpty()
        ? Optional.of(removedFailure())
        : watch(step).persistentFailure();
  }

  private Readiness removedFailure() {
    return readinessOf(Readiness.State.FAILED, "it was removed meanwhile");
  }

  /** Returns a readiness with no deadline, whose cause is the deployment's start or failure. */
  Readiness readinessOf(Readiness.State state, String detail) {
    return new Readiness(state, detail, causeIndex(), null);
  }

  /** Returns the log index of the deployment's start or, in a rollback, of its failure. */
  long causeIndex() {
    return requireNonNull(view.shared().deployments().all().get(cause.id())).desiredIndex();
  }

  private ServiceWatch watch(ServiceStep step) {
    return new ServiceWatch(
        this,
        step.id(),
        applied(step)
            .orElseGet(
                () ->
                    new Applied(
                        service(step).orElseThrow().revision(), deployment.updatedAt(), null)));
  }

  /**
   * Returns the services that the step must wait for. A removal comes last, unless another service
   * waits only for its port or storage.
   */
  public List<String> blockers(ServiceStep step) {
    if (step.action() != Action.REMOVE) {
      return Stream.of(
              failedDependency(step).stream(),
              unmetDependencies(step).stream(),
              resourceHolders(step))
          .flatMap(names -> names)
          .distinct()
          .toList();
    }
    List<ServiceStep> others =
        changes.services().stream()
            .filter(
                other ->
                    other.action() != Action.REMOVE
                        && isChangedOrAwaited(other)
                        && !isFinished(other.name()))
            .toList();
    boolean blocksAnother =
        others.stream()
            .anyMatch(
                other ->
                    resourceHolders(other).anyMatch(step.name()::equals)
                        && unmetDependencies(other).isEmpty());
    boolean isJobInRollback =
        cause.rollback() && step.specs().anyMatch(ServiceSpec::runsToCompletion);
    return blocksAnother || isJobInRollback
        ? List.of()
        : Stream.concat(others.stream(), new RemovalOrder(this).pendingDependents(step))
            .map(ServiceStep::name)
            .toList();
  }

  /**
   * Returns the service that failed the deployment, if this step must wait for its rollback. A
   * dependent waits because its old version may not start without that service, unless the failed
   * service first needs a port or storage back.
   */
  private Optional<String> failedDependency(ServiceStep step) {
    DeploymentFailed failure = deployment.failure();
    if (failure == null || step.action() != Action.REVERT || runsOnce(step)) {
      return Optional.empty();
    }
    return changes.services().stream()
        .filter(failed -> failed.id().equals(failure.service()) && failed.action() == Action.REVERT)
        .filter(failed -> !isFinished(failed.name()) && !mayOverlap(step, failed))
        .filter(failed -> resourceHolders(failed).findAny().isEmpty())
        .map(ServiceStep::name)
        .filter(
            name ->
                allDependencies(deployment.changes(), step.name())
                    .anyMatch(each -> each.service().equals(name)))
        .findFirst();
  }

  private Optional<Readiness> awaitTaskStop(ServiceStep step) {
    return applied(step).flatMap(it -> new RemovalOrder(this).awaitTaskStop(step, it.time()));
  }

  /** Returns the unmet dependencies, including indirect ones through unchanged services. */
  private List<String> unmetDependencies(ServiceStep step) {
    return allDependencies(changes, step.name())
        .filter(
            each -> {
              ServiceStep other = changes.service(each.service()).orElseThrow();
              return !isFinished(other.name())
                  && !meets(other, each.condition())
                  && !mayOverlap(step, other);
            })
        .map(Dependency::service)
        .distinct()
        .toList();
  }

  /** Returns the direct and indirect dependencies of a service that are part of these changes. */
  private static Stream<Dependency> allDependencies(StackChanges changes, String service) {
    Set<Dependency> all = new LinkedHashSet<>();
    Deque<Dependency> queue =
        new ArrayDeque<>(changes.service(service).orElseThrow().dependencies());
    while (!queue.isEmpty()) {
      Dependency next = queue.removeFirst();
      ServiceStep other = changes.service(next.service()).orElse(null);
      if (other != null && all.add(next)) {
        queue.addAll(other.dependencies());
      }
    }
    return all.stream();
  }

  /**
   * Whether a service that is not ready yet meets a {@code depends_on} condition. A service that
   * was already running must finish its update first.
   */
  private boolean meets(ServiceStep step, Dependency.Condition condition) {
    boolean startSuffices = condition == Dependency.Condition.STARTED;
    return switch (step.action()) {
      case REMOVE -> true;
      case KEEP -> startSuffices || !hasWaitingDependents(step);
      case CREATE -> startSuffices && service(step).isPresent() && watch(step).hasStarted();
      case UPDATE ->
          startSuffices
              && step.startsService()
              && isApplied(step)
              && service(step).isPresent()
              && watch(step).hasStarted();
      case REVERT -> false;
    };
  }

  /**
   * Whether a step may begin while a dependency is still in its monitoring period. A job never
   * does, because a rollback cannot undo its work, such as a migration.
   */
  private boolean mayOverlap(ServiceStep step, ServiceStep dependency) {
    ServiceSpec spec = service(dependency).map(Service::spec).orElse(null);
    return spec != null
        && Objects.requireNonNullElse(
            // The deployment's option decides; by default, newer swarms overlap Compose services.
            deployment.spec().overlap(),
            view.hasAdopted(Default.OVERLAPPING_MONITORING) && ComposeService.isOfComposeFile(spec))
        && !runsOnce(step)
        && !runsOnce(dependency)
        && !dependency.stopsService()
        && isApplied(dependency)
        && rolledOut.computeIfAbsent(dependency.id(), _ -> watch(dependency).isRolledOut());
  }

  /** Whether the step changes a job, or a Compose service that has run to completion before. */
  private static boolean runsOnce(ServiceStep step) {
    return step.specs().anyMatch(ServiceSpec::runsToCompletion)
        || Stream.of(step.from(), step.to())
            .anyMatch(it -> it != null && it.ending() == ServiceStep.Ending.COMPLETED);
  }

  /** Returns the services that still have to release a port or storage for this step. */
  private Stream<String> resourceHolders(ServiceStep step) {
    return changes.services().stream()
        .filter(
            other ->
                ExclusiveResources.stillWrites(view, other, step)
                    || new VolumeHandover(view, other, step).isStillInUse()
                    || ((ExclusiveResources.handsOverPort(other, step)
                            || !new VolumeHandover(view, other, step).volumes().isEmpty()
                            || !ExclusiveResources.handedOverStorage(other, step).isEmpty())
                        && command(other).isPresent()))
        .map(ServiceStep::name);
  }
}
