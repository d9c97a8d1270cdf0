package io.skep.orchestrator.deploy;

import io.skep.audit.undo.ServiceUndo;
import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentCommand;
import io.skep.entity.deployment.DeploymentCommand.EndDeployment;
import io.skep.entity.deployment.DeploymentCommand.FailDeployment;
import io.skep.entity.deployment.DeploymentCommand.FinishStep;
import io.skep.entity.deployment.DeploymentEvent.DeploymentFailed;
import io.skep.entity.deployment.DeploymentEvent.StepFinished;
import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.deployment.ServiceStep.Action;
import io.skep.orchestrator.DeploymentAction;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.UnstoppedTasks;
import io.skep.orchestrator.deploy.Readiness.State;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans the next commands of a stack deployment, which has one "step" for each object that it
 * changes. A rollback follows the same rules as the rollout, except that it records a failed step
 * and continues. A "cause" is the log index of the event that led to a command.
 */
final class RolloutPlan {
  /** How long a failed new service is kept, so that the leader can fetch its last output. */
  private static final Duration LOG_FETCH_DELAY = Duration.ofSeconds(3);

  private final Rollout rollout;
  private final Deployment deployment;
  private final boolean isRollback;
  private final List<PlannedCommand> commands = new ArrayList<>();
  private final List<Instant> wakeTimes = new ArrayList<>(); // when to plan again without an event

  private record StepStatus(ServiceStep step, Readiness readiness) {}

  RolloutPlan(Rollout rollout) {
    this.rollout = rollout;
    this.deployment = rollout.deployment();
    this.isRollback = deployment.hasFailed();
  }

  /** Each stage waits for those before it. Shared objects are networks, secrets and configs. */
  Plan plan() {
    SwarmView view = rollout.view();
    if (deployment.skipsRollback()
        || (planActions(
                SharedObjectSteps.beforeServices(view, rollout.changes(), rollout::isFinished))
            && planVolumes()
            && ImageSteps.pending(deployment).isEmpty()
            && planContainers(ComposeTakeover.Phase.STOP)
            && planActions(skipCompletedJobs())
            && planServices()
            && planContainers(ComposeTakeover.Phase.START)
            && planActions(
                SharedObjectSteps.afterServices(view, rollout.changes(), rollout::isFinished)))) {
      sendToDeployment(
          new EndDeployment(
              // the encryption keys of new secrets and configs that do not exist
              isRollback, SharedObjectSteps.keysToDestroy(view, deployment.changes())),
          rollout.causeIndex());
    }
    return new Plan(commands, wakeTimes.stream().min(Instant::compareTo).orElse(null));
  }

  /** Adds the commands to the plan; returns true if there are none. */
  private boolean planActions(List<DeploymentAction> due) {
    due.forEach(action -> add(action, rollout.causeIndex()));
    return due.isEmpty();
  }

  /** Plans the new cluster volumes; returns whether their drivers have created them all. */
  private boolean planVolumes() {
    VolumeSteps volumes = new VolumeSteps(rollout.view(), rollout.changes());
    List<Readiness> awaited = volumes.pending(deployment, rollout.now());
    Optional<Readiness> failed =
        awaited.stream().filter(each -> each.state() == State.FAILED).findFirst();
    failed.ifPresent(
        failure ->
            sendToDeployment(
                new FailDeployment(new DeploymentFailed(failure.detail(), null)),
                failure.causeIndex()));
    awaited.forEach(each -> Optional.ofNullable(each.wakeAt()).ifPresent(wakeTimes::add));
    return failed.isEmpty() && planActions(volumes.createActions()) && awaited.isEmpty();
  }

  /** Plans to stop or start the Compose containers that are taken over; returns true if done. */
  private boolean planContainers(ComposeTakeover.Phase phase) {
    ComposeTakeover steps = new ComposeTakeover(rollout);
    if (steps.pending(phase).isEmpty()) {
      return true;
    }
    steps.phaseCommands(phase).forEach(command -> sendToDeployment(command, rollout.causeIndex()));
    wakeTimes.add(steps.deadline());
    return false;
  }

  private List<DeploymentAction> skipCompletedJobs() {
    return new ComposeTakeover(rollout)
        .skipCompleted().stream()
            .<DeploymentAction>map(DeploymentAction.ToDeployment::new)
            .toList();
  }

  /** Starts the service steps that wait for no others; returns whether all have finished. */
  private boolean planServices() {
    List<StepStatus> started = new ArrayList<>();
    List<ServiceStep> waiting = new ArrayList<>();
    for (ServiceStep step : rollout.changes().services()) {
      if (rollout.isFinished(step.name())) { // its service can still fail later
        (isRollback ? Optional.<Readiness>empty() : rollout.laterFailure(step))
            .ifPresent(found -> started.add(new StepStatus(step, found)));
      } else if (rollout.isChangedOrAwaited(step)) { // awaited: a changed service depends on it
        rollout
            .readiness(step)
            .or(() -> concurrentChange(step))
            .ifPresentOrElse(
                found -> started.add(new StepStatus(step, found)), () -> waiting.add(step));
      }
    }
    List<ServiceStep> due =
        waiting.stream().filter(step -> rollout.blockers(step).isEmpty()).toList();
    // A crash loop is not a failure yet while other services, which it may need, make progress.
    boolean othersProgress =
        !due.isEmpty()
            || first(started, State.STARTING).or(() -> first(started, State.READY)).isPresent();
    Optional<StepStatus> failed =
        first(started, State.FAILED)
            .or(() -> othersProgress ? Optional.empty() : first(started, State.CRASHING));
    if (failed.isPresent()) {
      fail(failed.get().step(), failed.get().readiness());
    } else if (started.isEmpty() && due.isEmpty() && !waiting.isEmpty()) {
      failDeadlock(waiting);
    } else {
      started.forEach(this::finishOrWait);
      due.forEach(this::send);
    }
    return started.isEmpty() && waiting.isEmpty();
  }

  private static Optional<StepStatus> first(List<StepStatus> all, State state) {
    return all.stream().filter(each -> each.readiness().state() == state).findFirst();
  }

  /**
   * Fails a step whose service another request has changed, because the step would overwrite a
   * change that its author has neither seen nor been authorized for.
   */
  private Optional<Readiness> concurrentChange(ServiceStep step) {
    ServiceStep.Version from = step.from();
    return isRollback || from == null
        ? Optional.empty()
        : rollout
            .service(step)
            .filter(current -> !ServiceUndo.hasNoUserChange(current.spec(), from.spec()))
            .map(
                _ ->
                    new Readiness(
                        State.FAILED,
                        "another request has changed it since the deployment began",
                        rollout.view().service(step.id()).orElseThrow().desiredIndex(),
                        null));
  }

  private void failDeadlock(List<ServiceStep> waiting) {
    ServiceStep step =
        waiting.stream()
            .filter(each -> each.action() != Action.REMOVE)
            .findFirst()
            .orElse(waiting.getFirst());
    fail(
        step,
        rollout.readinessOf(
            State.FAILED,
            "it waits for %s, which keeps a port or a volume, or waits in a circle; free that in a deployment of its own"
                .formatted(String.join(", ", rollout.blockers(step)))));
  }

  private void fail(ServiceStep step, Readiness failure) {
    sendToDeployment(
        isRollback
            ? new FinishStep(new StepFinished(step.name(), true, failure.detail()))
            : new FailDeployment(
                new DeploymentFailed(step.name() + ": " + failure.detail(), step.id())),
        failure.causeIndex());
  }

  private void finishOrWait(StepStatus each) {
    Readiness readiness = each.readiness();
    if (readiness.state() == State.READY) {
      sendToDeployment(
          new FinishStep(new StepFinished(each.step().name(), isRollback, problem(each.step()))),
          readiness.causeIndex());
    }
    Optional.ofNullable(readiness.wakeAt()).ifPresent(wakeTimes::add);
  }

  private @Nullable String problem(ServiceStep step) {
    return step.stopsService()
        ? UnstoppedTasks.of(rollout.view(), step.id()).describe().orElse(null)
        : lostData(step);
  }

  /** Returns a problem if a rollback has re-created the service without its data; else null. */
  private @Nullable String lostData(ServiceStep step) {
    // "homes" tracks each replica's volumes; a "move" is a start on a node without them.
    boolean hasMoved =
        isRollback
            && step.action() == Action.CREATE
            && rollout.view().shared().homes().of(step.name()).values().stream()
                .flatMap(slot -> Stream.ofNullable(slot.move()))
                .anyMatch(move -> move.index() > rollout.causeIndex());
    return hasMoved
        ? "it runs without its data; 'skep why %s' says where that is".formatted(step.name())
        : null;
  }

  private void send(ServiceStep step) {
    DeploymentFailed failure = deployment.failure();
    Instant logsFetchedAt = deployment.updatedAt().plus(LOG_FETCH_DELAY);
    if (failure != null
        && step.action() == Action.REMOVE
        && step.id().equals(failure.service())
        && rollout.now().isBefore(logsFetchedAt)) {
      wakeTimes.add(logsFetchedAt);
    } else {
      add(
          new DeploymentAction.ToService(
              step.id(), step.name(), rollout.command(step).orElseThrow()),
          rollout.causeIndex());
    }
  }

  private void sendToDeployment(DeploymentCommand command, long cause) {
    add(new DeploymentAction.ToDeployment(command), cause);
  }

  private void add(DeploymentAction action, long cause) {
    commands.add(
        new PlannedCommand.OfDeployment(rollout.cause(), deployment.origin(), action, cause));
  }
}
