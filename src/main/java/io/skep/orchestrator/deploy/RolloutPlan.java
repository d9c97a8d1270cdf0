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
import io.skep.orchestrator.DeploymentOrder;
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
 * Plans the next commands of a deployment. A rollback follows the same rules as the rollout, except
 * that it records a failed step and continues.
 */
final class RolloutPlan {
  /** How long a failed new service is kept, so that the leader can fetch its last output. */
  private static final Duration FOR_OUTPUT = Duration.ofSeconds(3);

  private final Rollout rollout;
  private final Deployment deployment;
  private final boolean back;
  private final List<PlannedCommand> orders = new ArrayList<>();
  private final List<Instant> wakes = new ArrayList<>();

  private record Watched(ServiceStep step, Readiness readiness) {}

  RolloutPlan(Rollout rollout) {
    this.rollout = rollout;
    this.deployment = rollout.deployment();
    this.back = deployment.goesBack();
  }

  Plan plan() {
    SwarmView view = rollout.view();
    if (deployment.stopsShort()
        || (noneOf(SharedSteps.first(view, rollout.changes(), rollout::isFinished))
            && volumes()
            && ImageSteps.open(deployment).isEmpty()
            && containers(TakeOverSteps.Phase.STOP)
            && noneOf(completedContainers())
            && services()
            && containers(TakeOverSteps.Phase.START)
            && noneOf(SharedSteps.last(view, rollout.changes(), rollout::isFinished)))) {
      note(
          new EndDeployment(back, SharedSteps.discarded(view, deployment.changes())),
          rollout.lastTurn());
    }
    return new Plan(orders, wakes.stream().min(Instant::compareTo).orElse(null));
  }

  /** Adds the commands to the plan; returns true if there are none. */
  private boolean noneOf(List<DeploymentOrder> due) {
    due.forEach(order -> add(order, rollout.lastTurn()));
    return due.isEmpty();
  }

  /** Plans the new cluster volumes; returns whether their drivers have created them all. */
  private boolean volumes() {
    VolumeSteps volumes = new VolumeSteps(rollout.view(), rollout.changes());
    List<Readiness> awaited = volumes.awaited(deployment, rollout.now());
    Optional<Readiness> failed =
        awaited.stream().filter(each -> each.state() == State.FAILED).findFirst();
    failed.ifPresent(
        why -> note(new FailDeployment(new DeploymentFailed(why.detail(), null)), why.cause()));
    awaited.forEach(each -> Optional.ofNullable(each.wakeAt()).ifPresent(wakes::add));
    return failed.isEmpty() && noneOf(volumes.orders()) && awaited.isEmpty();
  }

  /** Plans to stop or start a Compose project's containers; returns whether that is done. */
  private boolean containers(TakeOverSteps.Phase phase) {
    TakeOverSteps steps = new TakeOverSteps(rollout);
    if (steps.open(phase).isEmpty()) {
      return true;
    }
    steps.notes(phase).forEach(command -> note(command, rollout.lastTurn()));
    wakes.add(steps.deadline());
    return false;
  }

  private List<DeploymentOrder> completedContainers() {
    return new TakeOverSteps(rollout)
        .completed().stream().<DeploymentOrder>map(DeploymentOrder.ToItself::new).toList();
  }

  /** Plans the service steps; returns whether all of them have finished. */
  private boolean services() {
    List<Watched> watched = new ArrayList<>();
    List<ServiceStep> waiting = new ArrayList<>();
    for (ServiceStep step : rollout.changes().services()) {
      if (rollout.isFinished(step.name())) {
        (back ? Optional.<Readiness>empty() : rollout.relapse(step))
            .ifPresent(found -> watched.add(new Watched(step, found)));
      } else if (rollout.matters(step)) {
        rollout
            .readiness(step)
            .or(() -> interference(step))
            .ifPresentOrElse(
                found -> watched.add(new Watched(step, found)), () -> waiting.add(step));
      }
    }
    List<ServiceStep> due =
        waiting.stream().filter(step -> rollout.awaited(step).isEmpty()).toList();
    // A crash loop is not a failure yet while other services, which it may need, make progress.
    boolean helpMayCome =
        !due.isEmpty()
            || first(watched, State.STARTING).or(() -> first(watched, State.READY)).isPresent();
    Optional<Watched> failed =
        first(watched, State.FAILED)
            .or(() -> helpMayCome ? Optional.empty() : first(watched, State.CRASHING));
    if (failed.isPresent()) {
      fail(failed.get().step(), failed.get().readiness());
    } else if (watched.isEmpty() && due.isEmpty() && !waiting.isEmpty()) {
      deadlock(waiting);
    } else {
      watched.forEach(this::follow);
      due.forEach(this::send);
    }
    return watched.isEmpty() && waiting.isEmpty();
  }

  private static Optional<Watched> first(List<Watched> all, State state) {
    return all.stream().filter(each -> each.readiness().state() == state).findFirst();
  }

  /**
   * Fails a step whose service another request has changed, because the step would overwrite a
   * change that its author has neither seen nor been authorized for.
   */
  private Optional<Readiness> interference(ServiceStep step) {
    ServiceStep.Version from = step.from();
    return back || from == null
        ? Optional.empty()
        : rollout
            .service(step)
            .filter(present -> !ServiceUndo.isUntouched(present.spec(), from.spec()))
            .map(
                _ ->
                    new Readiness(
                        State.FAILED,
                        "another request has changed it since the deployment began",
                        rollout.view().service(step.id()).orElseThrow().desiredIndex(),
                        null));
  }

  private void deadlock(List<ServiceStep> waiting) {
    ServiceStep step =
        waiting.stream()
            .filter(each -> each.action() != Action.REMOVE)
            .findFirst()
            .orElse(waiting.getFirst());
    fail(
        step,
        rollout.plainly(
            State.FAILED,
            "it waits for %s, which keeps a port or a volume, or waits in a circle; free that in a deployment of its own"
                .formatted(String.join(", ", rollout.awaited(step)))));
  }

  private void fail(ServiceStep step, Readiness why) {
    note(
        back
            ? new FinishStep(new StepFinished(step.name(), true, why.detail()))
            : new FailDeployment(
                new DeploymentFailed(step.name() + ": " + why.detail(), step.id())),
        why.cause());
  }

  private void follow(Watched each) {
    Readiness readiness = each.readiness();
    if (readiness.state() == State.READY) {
      note(
          new FinishStep(new StepFinished(each.step().name(), back, problem(each.step()))),
          readiness.cause());
    }
    Optional.ofNullable(readiness.wakeAt()).ifPresent(wakes::add);
  }

  private @Nullable String problem(ServiceStep step) {
    return step.stops()
        ? UnstoppedTasks.of(rollout.view(), step.id()).words().orElse(null)
        : lostData(step);
  }

  /** Returns a problem if a rollback has re-created the service without its data; else null. */
  private @Nullable String lostData(ServiceStep step) {
    boolean hasMoved =
        back
            && step.action() == Action.CREATE
            && rollout.view().shared().homes().of(step.name()).values().stream()
                .flatMap(slot -> Stream.ofNullable(slot.move()))
                .anyMatch(move -> move.index() > rollout.lastTurn());
    return hasMoved
        ? "it runs without its data; 'skep why %s' says where that is".formatted(step.name())
        : null;
  }

  private void send(ServiceStep step) {
    DeploymentFailed failure = deployment.failure();
    Instant fetched = deployment.updatedAt().plus(FOR_OUTPUT);
    if (failure != null
        && step.action() == Action.REMOVE
        && step.id().equals(failure.service())
        && rollout.now().isBefore(fetched)) {
      wakes.add(fetched);
    } else {
      add(
          new DeploymentOrder.ToService(
              step.id(), step.name(), rollout.command(step).orElseThrow()),
          rollout.lastTurn());
    }
  }

  private void note(DeploymentCommand command, long cause) {
    add(new DeploymentOrder.ToItself(command), cause);
  }

  private void add(DeploymentOrder order, long cause) {
    orders.add(
        new PlannedCommand.OfDeployment(rollout.source(), deployment.origin(), order, cause));
  }
}
