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

/** A deployment's progress for one service, with a detail message for users that may be empty. */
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

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Whether the deployment is waiting for this service's own tasks. */
  public boolean isBusy() {
    return stage == Stage.ROLLING_OUT
        || stage == Stage.ROLLING_BACK
        || (stage == Stage.UNCHANGED && !detail.isEmpty());
  }

  public static List<Progress> of(
      SwarmView view, DeploymentId id, Deployment deployment, Instant now, Limits limits) {
    Rollout rollout =
        deployment.state().hasEnded() || deployment.stopsShort()
            ? null
            : Rollout.of(view, id, now, limits);
    return deployment.changes().services().stream()
        .map(
            step ->
                rollout == null || rollout.isFinished(step.name())
                    ? recorded(deployment, step)
                    : present(rollout, step))
        .toList();
  }

  private static Progress recorded(Deployment deployment, ServiceStep step) {
    StepFinished back = deployment.finished(step.name(), true).orElse(null);
    if (back != null) {
      String problem = back.problem();
      return problem == null
          ? new Progress(step, Stage.ROLLED_BACK, "")
          : new Progress(step, Stage.FAILED, problem);
    }
    StepFinished done = deployment.finished(step.name(), false).orElse(null);
    if (done != null && done.problem() != null) {
      return new Progress(step, Stage.FAILED, done.problem());
    }
    if (step.changes() && done != null) {
      ServiceStep.Version to = step.to();
      return new Progress(
          step,
          Stage.DONE,
          to != null && !step.stops() && Schedule.isAsked(to.spec())
              ? "scheduled; 'skep why " + step.name() + "' shows how its runs end"
              : "");
    }
    return new Progress(
        step, step.changes() && deployment.stopsShort() ? Stage.LEFT : Stage.UNCHANGED, "");
  }

  private static Progress present(Rollout rollout, ServiceStep step) {
    ServiceStep current = rollout.changes().service(step.name()).orElseThrow();
    if (!rollout.matters(current)) {
      return new Progress(step, Stage.UNCHANGED, "");
    }
    Stage stage =
        !current.changes()
            ? Stage.UNCHANGED
            : rollout.source().back() ? Stage.ROLLING_BACK : Stage.ROLLING_OUT;
    List<Readiness> volumes =
        new VolumeSteps(rollout.view(), rollout.changes())
            .awaited(rollout.deployment(), rollout.now());
    if (current.changes() && !volumes.isEmpty()) {
      return new Progress(step, Stage.WAITING, "for " + volumes.getFirst().detail());
    }
    if (current.changes() && !ImageSteps.open(rollout.deployment()).isEmpty()) {
      // A single node only tags its own images; nothing is transferred.
      boolean isOnlyNode = rollout.view().nodes().size() == 1;
      return new Progress(step, Stage.WAITING, isOnlyNode ? "" : "for images to reach their nodes");
    }
    List<ContainerStep> stopping = new TakeOverSteps(rollout).open(TakeOverSteps.Phase.STOP);
    if (current.changes() && !stopping.isEmpty()) {
      return new Progress(step, Stage.WAITING, "for the Compose project to stop");
    }
    return rollout
        .readiness(current)
        .map(readiness -> new Progress(step, stage, readiness.detail()))
        .orElseGet(
            () -> {
              List<String> all = rollout.awaited(current);
              List<String> direct = all.stream().filter(current::follows).toList();
              List<String> awaited = direct.isEmpty() ? all : direct;
              return new Progress(
                  step,
                  Stage.WAITING,
                  awaited.isEmpty() ? "" : "for " + String.join(", ", awaited));
            });
  }
}
