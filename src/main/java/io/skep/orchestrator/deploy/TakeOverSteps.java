package io.skep.orchestrator.deploy;

import io.skep.entity.deployment.ContainerStep;
import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentCommand;
import io.skep.entity.deployment.DeploymentCommand.FailDeployment;
import io.skep.entity.deployment.DeploymentCommand.FinishStep;
import io.skep.entity.deployment.DeploymentEvent.DeploymentFailed;
import io.skep.entity.deployment.DeploymentEvent.StepFinished;
import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.task.Task;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * Stops and starts the containers of a Compose project that a deployment takes over. All of them
 * stop before any service changes, because they and the stack's tasks cannot reach each other. In a
 * rollback or undo, they start again only after the stack's tasks have ended.
 *
 * <p>The start of each phase is recorded in the log, so that a new leader and a rollback know which
 * containers may have been touched.
 */
public record TakeOverSteps(Rollout rollout) {
  public enum Phase {
    STOP("the order to stop the Compose project"),
    START("the order to start the Compose project");

    private final String step;

    Phase(String step) {
      this.step = step;
    }
  }

  /**
   * A request to a node to stop or start a container.
   *
   * @param stop also set before a start if an earlier stop may still be running in the engine
   * @param restart the restart policy to set
   * @param awaitsHealth whether other containers wait for this one to become healthy
   */
  public record Call(
      ContainerStep container, boolean stop, boolean start, String restart, boolean awaitsHealth) {}

  /** Returns the requests to send now. */
  public List<Call> calls() {
    if (deployment().stopsShort()) {
      return List.of();
    }
    return Stream.concat(
            due(Phase.STOP).map(each -> new Call(each, true, false, restingPolicy(each), false)),
            due(Phase.START).map(this::start))
        .toList();
  }

  /**
   * Returns a restart policy that keeps the container stopped across a reboot. {@code
   * unless-stopped} resumes restarts once the user goes back with {@code docker compose up}.
   */
  private static String restingPolicy(ContainerStep container) {
    return container.running() && container.restart().matches("always|unless-stopped")
        ? "unless-stopped"
        : "no";
  }

  private Call start(ContainerStep container) {
    return new Call(
        container,
        isBack() && deployment().finished(container.words(), false).isEmpty(),
        container.running(),
        container.restart(),
        all(Phase.START).stream().anyMatch(other -> waitsFor(Phase.START, other, container)));
  }

  /** Returns the command that records a request's result. {@code error} is empty on success. */
  public DeploymentCommand ended(ContainerStep container, String error) {
    return error.isEmpty() || isBack()
        ? new FinishStep(
            new StepFinished(container.words(), isBack(), error.isEmpty() ? null : error))
        : new FailDeployment(new DeploymentFailed(container.words() + ": " + error, null));
  }

  /** Returns the log index of the deployment's start or, in a rollback, of its failure. */
  public long version() {
    return rollout.lastTurn();
  }

  /** Returns the containers that have not finished the phase. */
  List<ContainerStep> open(Phase phase) {
    return all(phase).stream().filter(each -> !rollout.isFinished(each.words())).toList();
  }

  /** Returns the commands that record the start or the timeout of an unfinished phase. */
  List<DeploymentCommand> notes(Phase phase) {
    if (!rollout.now().isBefore(deadline())) {
      String why =
          phase == Phase.STOP
              ? "it is not known to have stopped"
              : "it is not known to run; once the stack's tasks have ended, start it with docker start";
      return open(phase).stream()
          .limit(isBack() ? Long.MAX_VALUE : 1)
          .map(it -> ended(it, why))
          .toList();
    }
    return rollout.isFinished(phase.step) || (phase == Phase.START && hasSuccessors())
        ? List.of()
        : List.of(new FinishStep(new StepFinished(phase.step, isBack(), null)));
  }

  /** Returns commands that skip restarting run-once containers whose service has completed. */
  List<DeploymentCommand> completed() {
    return open(Phase.START).stream()
        .filter(each -> each.restart().matches("no|on-failure.*"))
        .filter(each -> rollout.changes().service(each.service()).filter(this::isDone).isPresent())
        .map(each -> ended(each, ""))
        .toList();
  }

  private boolean isDone(ServiceStep step) {
    return step.action() == ServiceStep.Action.REMOVE
        && rollout
            .service(step)
            .filter(
                service ->
                    service.spec().runsToCompletion()
                        ? !service.rests() && JobOutcome.isComplete(rollout.view(), step.id())
                        : EndedServices.of(rollout.view(), step.id())
                            == ServiceStep.Ending.COMPLETED)
            .isPresent();
  }

  /** Returns when the deployment stops waiting for its pending containers. */
  Instant deadline() {
    return deployment().updatedAt().plusSeconds(deployment().spec().timeoutSeconds());
  }

  private boolean hasSuccessors() {
    return rollout.changes().services().stream()
        .filter(step -> step.action() == ServiceStep.Action.REMOVE)
        .flatMap(step -> rollout.view().tasksOf(step.id()).stream())
        .map(id -> rollout.view().task(id).orElseThrow().value())
        .anyMatch(this::isBesideProject);
  }

  private boolean isBesideProject(Task task) {
    return !task.state().isTerminal()
        && rollout.changes().starts().stream().anyMatch(it -> it.node().equals(task.nodeId()));
  }

  private Stream<ContainerStep> due(Phase phase) {
    List<ContainerStep> open = rollout.isFinished(phase.step) ? open(phase) : List.of();
    return open.stream()
        .filter(each -> open.stream().noneMatch(other -> waitsFor(phase, each, other)));
  }

  /** A container stops before those that it depends on, and starts after them. */
  private static boolean waitsFor(Phase phase, ContainerStep one, ContainerStep other) {
    return phase == Phase.STOP
        ? other.needs().contains(one.service())
        : one.needs().contains(other.service());
  }

  /** Returns the phase's containers. A rollback omits those that the rollout had not reached. */
  private List<ContainerStep> all(Phase phase) {
    List<ContainerStep> all =
        phase == Phase.STOP ? rollout.changes().stops() : rollout.changes().starts();
    if (!isBack()) {
      return all;
    }
    Phase there = phase == Phase.STOP ? Phase.START : Phase.STOP;
    return all.stream()
        .filter(_ -> wasDone(there.step))
        .filter(
            each -> all.stream().allMatch(it -> !waitsFor(there, each, it) || wasDone(it.words())))
        .toList();
  }

  private boolean wasDone(String step) {
    return deployment().finished(step, false).isPresent();
  }

  private boolean isBack() {
    return rollout.source().back();
  }

  private Deployment deployment() {
    return rollout.deployment();
  }
}
