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
 * Stops and starts the containers of a Compose project that a deployment replaces with a stack. All
 * of them stop before any service changes, because they and the stack's tasks cannot reach each
 * other. In a rollback or undo, they start again only after the stack's tasks have ended.
 *
 * <p>The start of each phase is logged as a finished step, so that a new leader and a rollback know
 * which containers may have been touched. The {@link Rollout} is the deployment in progress; in a
 * rollback, its changes are inverted.
 */
public record ComposeTakeover(Rollout rollout) {
  public enum Phase {
    STOP("the order to stop the Compose project"),
    START("the order to start the Compose project");

    private final String stepName;

    Phase(String stepName) {
      this.stepName = stepName;
    }
  }

  /**
   * A request to a node to stop or start a container.
   *
   * @param stop also set before a start if an earlier stop may still be running in the engine
   * @param restart the restart policy to set
   * @param awaitsHealth whether other containers wait for this one to become healthy
   */
  public record Request(
      ContainerStep container, boolean stop, boolean start, String restart, boolean awaitsHealth) {}

  /** Returns the requests to send now. */
  public List<Request> dueRequests() {
    if (deployment().skipsRollback()) {
      return List.of();
    }
    return Stream.concat(
            dueContainers(Phase.STOP)
                .map(each -> new Request(each, true, false, stoppedPolicy(each), false)),
            dueContainers(Phase.START).map(this::startRequest))
        .toList();
  }

  /**
   * Returns a restart policy that keeps the container stopped across a reboot. {@code
   * unless-stopped} resumes restarts once the user goes back with {@code docker compose up}.
   */
  private static String stoppedPolicy(ContainerStep container) {
    return container.running() && container.restart().matches("always|unless-stopped")
        ? "unless-stopped"
        : "no";
  }

  private Request startRequest(ContainerStep container) {
    return new Request(
        container,
        isRollback() && deployment().finishedStep(container.stepName(), false).isEmpty(),
        container.running(),
        container.restart(),
        containers(Phase.START).stream()
            .anyMatch(other -> waitsFor(Phase.START, other, container)));
  }

  /** Returns the command that records a request's result. {@code error} is empty on success. */
  public DeploymentCommand resultCommand(ContainerStep container, String error) {
    return error.isEmpty() || isRollback()
        ? new FinishStep(
            new StepFinished(container.stepName(), isRollback(), error.isEmpty() ? null : error))
        : new FailDeployment(new DeploymentFailed(container.stepName() + ": " + error, null));
  }

  /** Returns the log index of the deployment's start or, in a rollback, of its failure. */
  public long startIndex() {
    return rollout.causeIndex();
  }

  List<ContainerStep> pending(Phase phase) {
    return containers(phase).stream().filter(each -> !rollout.isFinished(each.stepName())).toList();
  }

  /** Returns the commands that record the start or the timeout of an unfinished phase. */
  List<DeploymentCommand> phaseCommands(Phase phase) {
    if (!rollout.now().isBefore(deadline())) {
      String why =
          phase == Phase.STOP
              ? "it is not known to have stopped"
              : "it is not known to run; once the stack's tasks have ended, start it with docker start";
      return pending(phase).stream()
          .limit(isRollback() ? Long.MAX_VALUE : 1)
          .map(it -> resultCommand(it, why))
          .toList();
    }
    return rollout.isFinished(phase.stepName) || (phase == Phase.START && hasBlockingTasks())
        ? List.of()
        : List.of(new FinishStep(new StepFinished(phase.stepName, isRollback(), null)));
  }

  /** Returns commands that skip restarting run-once containers whose service has completed. */
  List<DeploymentCommand> skipCompleted() {
    return pending(Phase.START).stream()
        .filter(each -> each.restart().matches("no|on-failure.*"))
        .filter(
            each ->
                rollout.changes().service(each.service()).filter(this::hasCompleted).isPresent())
        .map(each -> resultCommand(each, ""))
        .toList();
  }

  /** Whether the step removes a job, or a service that exits, that has ended successfully. */
  private boolean hasCompleted(ServiceStep step) {
    return step.action() == ServiceStep.Action.REMOVE
        && rollout
            .service(step)
            .filter(
                service ->
                    service.spec().runsToCompletion()
                        ? !service.runsNoTasks() && JobOutcome.isComplete(rollout.view(), step.id())
                        : ExitedServices.of(rollout.view(), step.id())
                            == ServiceStep.Ending.COMPLETED)
            .isPresent();
  }

  /** Returns when the deployment stops waiting for its pending containers. */
  Instant deadline() {
    return deployment().updatedAt().plusSeconds(deployment().spec().timeoutSeconds());
  }

  private boolean hasBlockingTasks() {
    return rollout.changes().services().stream()
        .filter(step -> step.action() == ServiceStep.Action.REMOVE)
        .flatMap(step -> rollout.view().tasksOf(step.id()).stream())
        .map(id -> rollout.view().task(id).orElseThrow().value())
        .anyMatch(this::isLiveOnProjectNode);
  }

  private boolean isLiveOnProjectNode(Task task) {
    return !task.state().isTerminal()
        && rollout.changes().starts().stream().anyMatch(it -> it.node().equals(task.nodeId()));
  }

  private Stream<ContainerStep> dueContainers(Phase phase) {
    List<ContainerStep> pending = rollout.isFinished(phase.stepName) ? pending(phase) : List.of();
    return pending.stream()
        .filter(each -> pending.stream().noneMatch(other -> waitsFor(phase, each, other)));
  }

  /** A container stops before those that it depends on, and starts after them. */
  private static boolean waitsFor(Phase phase, ContainerStep one, ContainerStep other) {
    return phase == Phase.STOP
        ? other.needs().contains(one.service())
        : one.needs().contains(other.service());
  }

  /** Returns the phase's containers. A rollback omits those that the deployment had not reached. */
  private List<ContainerStep> containers(Phase phase) {
    List<ContainerStep> all =
        phase == Phase.STOP ? rollout.changes().stops() : rollout.changes().starts();
    if (!isRollback()) {
      return all;
    }
    Phase forwardPhase = phase == Phase.STOP ? Phase.START : Phase.STOP;
    return all.stream()
        .filter(_ -> wasDoneGoingForward(forwardPhase.stepName))
        .filter(
            each ->
                all.stream()
                    .allMatch(
                        it ->
                            !waitsFor(forwardPhase, each, it)
                                || wasDoneGoingForward(it.stepName())))
        .toList();
  }

  private boolean wasDoneGoingForward(String step) {
    return deployment().finishedStep(step, false).isPresent(); // false: not in the rollback
  }

  private boolean isRollback() {
    return rollout.cause().rollback();
  }

  private Deployment deployment() {
    return rollout.deployment();
  }
}
