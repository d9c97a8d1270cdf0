package io.skep.orchestrator.deploy;

import io.skep.entity.deployment.ContainerStep;
import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentEvent.StepFinished;
import io.skep.entity.deployment.ServiceStep;
import io.skep.model.DeploymentId;
import io.skep.model.limit.Limits;
import io.skep.model.spec.Schedule;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/** The progress of a deployment's step (its change to one service), with an optional message. */
public record Progress(ServiceStep step, Stage stage, String detail) {
  public enum Stage {
    UNCHANGED,
    WAITING,
    ROLLING_OUT,
    DONE,
    ROLLING_BACK,
    ROLLED_BACK,
    FAILED,
    /** The deployment stopped without a rollback, and left the service as it was at that time. */
    LEFT;

    public String lowerCaseName() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Whether the deployment is waiting for this service's own tasks. */
  public boolean awaitsOwnTasks() {
    return stage == Stage.ROLLING_OUT
        || stage == Stage.ROLLING_BACK
        || (stage == Stage.UNCHANGED && !detail.isEmpty());
  }

  public static List<Progress> of(
      SwarmView view, DeploymentId id, Deployment deployment, Instant now, Limits limits) {
    Rollout rollout =
        deployment.state().hasEnded() || deployment.skipsRollback()
            ? null
            : Rollout.of(view, id, now, limits);
    return deployment.changes().services().stream()
        .map(
            step ->
                rollout == null || rollout.isFinished(step.name())
                    ? fromRecordedSteps(deployment, step)
                    : fromRollout(rollout, step))
        .toList();
  }

  private static Progress fromRecordedSteps(Deployment deployment, ServiceStep step) {
    // The flag selects the steps of the rollback instead of those of the rollout.
    StepFinished rolledBack = deployment.finishedStep(step.name(), true).orElse(null);
    if (rolledBack != null) {
      String problem = rolledBack.problem();
      return problem == null
          ? new Progress(step, Stage.ROLLED_BACK, "")
          : new Progress(step, Stage.FAILED, problem);
    }
    StepFinished done = deployment.finishedStep(step.name(), false).orElse(null);
    if (done != null && done.problem() != null) {
      return new Progress(step, Stage.FAILED, done.problem());
    }
    if (step.changesService() && done != null) {
      ServiceStep.Version to = step.to(); // the target; null for a removal
      return new Progress(
          step,
          Stage.DONE,
          to != null && !step.stopsService() && Schedule.isSetOn(to.spec())
              ? "scheduled; 'skep why " + step.name() + "' shows how its runs end"
              : "");
    }
    return new Progress(
        step,
        step.changesService() && deployment.skipsRollback() ? Stage.LEFT : Stage.UNCHANGED,
        "");
  }

  private static Progress fromRollout(Rollout rollout, ServiceStep step) {
    ServiceStep activeStep = rollout.changes().service(step.name()).orElseThrow();
    if (!rollout.isChangedOrAwaited(activeStep)) { // awaited by a service that depends on it
      return new Progress(step, Stage.UNCHANGED, "");
    }
    Stage stage =
        !activeStep.changesService()
            ? Stage.UNCHANGED
            : rollout.cause().rollback() ? Stage.ROLLING_BACK : Stage.ROLLING_OUT;
    List<Readiness> pendingVolumes =
        new VolumeSteps(rollout.view(), rollout.changes())
            .pending(rollout.deployment(), rollout.now());
    if (activeStep.changesService() && !pendingVolumes.isEmpty()) {
      return new Progress(step, Stage.WAITING, "for " + pendingVolumes.getFirst().detail());
    }
    if (activeStep.changesService() && !ImageSteps.pending(rollout.deployment()).isEmpty()) {
      // A single node only tags its own images; nothing is transferred.
      boolean isOnlyNode = rollout.view().nodes().size() == 1;
      return new Progress(step, Stage.WAITING, isOnlyNode ? "" : "for images to reach their nodes");
    }
    List<ContainerStep> containersToStop =
        new ComposeTakeover(rollout).pending(ComposeTakeover.Phase.STOP);
    if (activeStep.changesService() && !containersToStop.isEmpty()) {
      return new Progress(step, Stage.WAITING, "for the Compose project to stop");
    }
    return rollout
        .readiness(activeStep)
        .map(readiness -> new Progress(step, stage, readiness.detail()))
        .orElseGet(
            () -> {
              List<String> blockers = rollout.blockers(activeStep); // services to wait for
              List<String> direct = blockers.stream().filter(activeStep::dependsOn).toList();
              List<String> awaited = direct.isEmpty() ? blockers : direct;
              return new Progress(
                  step,
                  Stage.WAITING,
                  awaited.isEmpty() ? "" : "for " + String.join(", ", awaited));
            });
  }
}
