package io.skep.orchestrator;

import io.skep.entity.task.Task;
import io.skep.model.spec.UpdateDeadline;
import io.skep.model.spec.UpdateStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Limits how long a rolling update waits for each of its tasks to run. A task that exceeds the
 * limit counts as failed; if the failure action is to continue, the update proceeds without it.
 */
final class UpdateTimeout {
  private final ServiceContext context;
  private final Optional<Duration> timeout;

  UpdateTimeout(ServiceContext context) {
    this.context = context;
    this.timeout = UpdateDeadline.of(context.service().spec());
  }

  /** Returns the task's deadline; empty if it has run or ended, or if there is no timeout. */
  Optional<Instant> deadlineOf(SlotTask task) {
    return UpdateParallelism.ranOrStoppedAt(task) == null
        ? timeout.map(task.task().createdAt()::plus)
        : Optional.empty();
  }

  /** Whether the task has exceeded its deadline. If not, schedules a new plan for that time. */
  boolean hasTimedOut(SlotTask task) {
    return deadlineOf(task).filter(context::isDueElseSchedule).isPresent();
  }

  /**
   * Like {@link #hasTimedOut} for a slot (replica). The last task that the update has created in it
   * sets the deadline; if there is none, its first up-to-date task does.
   */
  boolean hasSlotTimedOut(List<SlotTask> created, List<SlotTask> upToDate) {
    Optional<Instant> start =
        created.isEmpty()
            ? upToDate.stream().findFirst().map(task -> waitsSince(task.task()))
            : Optional.of(created.getLast().task().createdAt());
    return start
        .flatMap(since -> timeout.map(since::plus))
        .filter(context::isDueElseSchedule)
        .isPresent();
  }

  /**
   * Returns when the update began to wait for a task that it has not created: at the update's
   * start, or at the task's creation if later. Retrying a task that never ran gains no time.
   */
  private Instant waitsSince(Task task) {
    UpdateStatus status = context.service().updateStatus();
    Instant start =
        status == null || status.startedAt() == null ? context.now() : status.startedAt();
    boolean isRetry =
        task.replaces() != null
            && context.view().task(task.replaces()).map(old -> old.value().runningAt()).isEmpty();
    return isRetry || start.isAfter(task.createdAt()) ? start : task.createdAt();
  }

  String timeoutMessage(SlotTask task) {
    String timeoutText = UpdateDeadline.labelValue(context.service().spec()).orElse("");
    return "task %s not running within %s (%s)"
        .formatted(task.id(), timeoutText, UpdateDeadline.LABEL);
  }
}
