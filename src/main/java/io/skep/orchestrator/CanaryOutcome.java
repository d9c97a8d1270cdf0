package io.skep.orchestrator;

import io.skep.entity.service.CanaryPhase;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.spec.CanaryPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateDeadline;
import io.skep.model.spec.UpdateStatus;
import io.skep.state.CanaryProgress;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides whether canaries (new tasks on trial before an update) have failed or are promoted. */
final class CanaryOutcome {
  /** How long a canary may take to become healthy if its service sets no update deadline. */
  private static final Duration DEFAULT_HEALTHY_TIMEOUT = Duration.ofMinutes(10);

  private CanaryOutcome() {}

  /** Why the canaries are rolled back, and the index of the event that caused it. */
  record Failure(String reason, long cause) {
    String message() {
      return UpdateStatus.CANARIES_ROLLED_BACK + reason;
    }
  }

  /** Returns the canaries' failure. If there is none, schedules a new plan at their deadlines. */
  static Optional<Failure> findFailure(ServiceContext context, CanaryProgress progress) {
    ServiceSpec spec = context.service().spec();
    Duration healthyTimeout = UpdateDeadline.of(spec).orElse(DEFAULT_HEALTHY_TIMEOUT);
    for (CanaryProgress.Canary canary : progress.tasks()) {
      Task task = canary.task();
      if (hasFailed(task)) {
        return failureOf(canary, task.outcome().isError() ? "failed" : "exited with code 0");
      }
      if (task.runningAt() == null
          && context.isDueElseSchedule(task.createdAt().plus(healthyTimeout))) {
        String timeoutText =
            UpdateDeadline.labelValue(spec).orElse(DEFAULT_HEALTHY_TIMEOUT.toMinutes() + "m");
        return failureOf(
            canary, "was not healthy within " + timeoutText + " (" + UpdateDeadline.LABEL + ")");
      }
    }
    String messagePrefix =
        progress.tasks().stream()
            .findFirst()
            .map(first -> "task " + first.id() + " was ")
            .orElse("");
    return progress
        .deadline()
        .filter(end -> progress.promotesAt().orElse(Instant.MAX).isAfter(end))
        .filter(context::isDueElseSchedule)
        .flatMap(_ -> spec.label(CanaryPolicy.DEADLINE_LABEL))
        .map(
            timeoutText ->
                new Failure(
                    messagePrefix
                        + "not promoted within "
                        + timeoutText
                        + " ("
                        + CanaryPolicy.DEADLINE_LABEL
                        + ")",
                    context.desiredStateIndex()));
  }

  private static Optional<Failure> failureOf(CanaryProgress.Canary canary, String problem) {
    String error = canary.task().status().explainedError();
    return Optional.of(
        new Failure(
            "task " + canary.id() + " " + problem + (error == null ? "" : ": " + error),
            canary.entry().index()));
  }

  /** Any exit fails a canary. A problem of its node does not, as it says nothing about the spec. */
  private static boolean hasFailed(Task task) {
    return switch (task.outcome()) {
      case COMPLETED, CRASHED, REJECTED -> true;
      case NOT_ENDED, EVICTED, INTERRUPTED, WITHDRAWN, VOLUME_LOST, NODE_LOST, STOPPED -> false;
    };
  }

  /** Whether the task is a promoted canary, which the update monitors like its other tasks. */
  static boolean isPromoted(Service service, SlotTask slotTask) {
    CanaryPhase phase = service.canaries();
    Instant promotedAt = phase == null ? null : phase.promotedAt();
    Task task = slotTask.task();
    return phase != null
        && promotedAt != null
        && task.revision() >= phase.since() // the first revision of the current canaries
        && task.runningAt() != null
        && !task.runningAt().isAfter(promotedAt)
        && (slotTask.isWanted()
            || (hasFailed(task) && task.endedAt() != null && task.endedAt().isAfter(promotedAt)));
  }

  /**
   * Returns the suffix that keeps a canary failure in the message of a completed rollback, because
   * such a rollback ends too quickly for users to see the reason.
   */
  static String failureReasonSuffix(@Nullable UpdateStatus rollback) {
    String message = rollback == null ? null : rollback.message();
    return message != null && message.startsWith(UpdateStatus.CANARIES_ROLLED_BACK)
        ? "; " + message
        : "";
  }
}
