package io.skep.orchestrator.deploy;

import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.task.Task;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.container.ContainerSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Orders the removal of a Compose file's services as {@code docker compose down} does: each is
 * removed after the tasks of its dependents have ended, as they may write to it while they stop.
 */
record RemovalOrder(Rollout rollout) { // the running deployment
  private static final Duration DEFAULT_GRACE_PERIOD = Duration.ofSeconds(10);

  /** How long to wait for a task beyond its grace period before assuming that its node is stuck. */
  private static final Duration STOP_MARGIN = Duration.ofSeconds(30);

  /** Returns the unfinished removals of the services that depend on the step's service. */
  Stream<ServiceStep> pendingDependents(ServiceStep step) {
    return rollout.changes().services().stream()
        .filter(other -> precedes(other, step) && !rollout.isFinished(other.name()));
  }

  /** Returns STARTING (not finished) while the service's tasks stop, if another removal waits. */
  Optional<Readiness> awaitTaskStop(ServiceStep step, Instant removedAt) {
    if (rollout.changes().services().stream().noneMatch(other -> precedes(step, other))) {
      return Optional.empty();
    }
    return rollout.view().tasksOf(step.id()).stream()
        .map(id -> rollout.view().task(id).orElseThrow().value())
        .filter(task -> ExclusiveResources.isActiveOnLiveNode(rollout.view(), task))
        .map(task -> removedAt.plus(gracePeriod(task)).plus(STOP_MARGIN))
        .filter(rollout.now()::isBefore)
        .max(Instant::compareTo)
        .map(
            deadline ->
                new Readiness(
                    Readiness.State.STARTING, "its tasks stop", rollout.causeIndex(), deadline));
  }

  /** Whether {@code dependent} is removed first. Removal steps have their dependencies reversed. */
  private static boolean precedes(ServiceStep dependent, ServiceStep dependency) {
    return dependent.action() == ServiceStep.Action.REMOVE
        && dependency.action() == ServiceStep.Action.REMOVE
        && dependency.dependsOn(dependent.name())
        && dependency.specs().anyMatch(ComposeService::isOfComposeFile);
  }

  static Duration gracePeriod(Task task) {
    return Optional.ofNullable(task.spec().containerSpec())
        .map(ContainerSpec::stopGracePeriod)
        .map(Duration::ofNanos)
        .orElse(DEFAULT_GRACE_PERIOD);
  }
}
