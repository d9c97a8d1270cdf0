package io.skep.orchestrator;

import io.skep.entity.task.Task;
import io.skep.entity.task.TaskOutcome;
import io.skep.model.spec.FailureAction;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateConfig;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Decides whether too many of the tasks that a rolling update has created have failed. */
final class UpdateFailures {
  private final UpdateTimeout timeout; // how long a task may take to reach RUNNING
  private final UpdateConfig config;

  UpdateFailures(UpdateTimeout timeout, UpdateConfig config) {
    this.timeout = timeout;
    this.config = config;
  }

  /** Returns the task whose failure took the share of failed replicas (slots) over the maximum. */
  Optional<SlotTask> firstOverMaxRatio(List<SlotTask> failedTasks, long affectedSlots) {
    if (FailureAction.CONTINUE.is(config.failureAction())) {
      return Optional.empty();
    }
    List<SlotTask> failed =
        failedTasks.stream().sorted(Comparator.comparing(this::failedAt)).toList();
    for (int i = 0; i < failed.size(); i++) {
      if ((float) (i + 1) / affectedSlots > config.maxFailureRatio()) {
        return Optional.of(failed.get(i));
      }
    }
    return Optional.empty();
  }

  private Instant failedAt(SlotTask task) {
    Instant endedAt = task.task().endedAt();
    return timeout.hasTimedOut(task) || endedAt == null
        ? timeout.deadlineOf(task).orElse(Instant.MAX)
        : endedAt;
  }

  boolean hasFailed(SlotTask task) {
    return endedEarly(task) || timeout.hasTimedOut(task);
  }

  /**
   * Whether the task ended within the monitor period. As in Docker Swarm any end counts, unless the
   * task was interrupted from outside, or was stopped because the service was scaled down.
   */
  boolean endedEarly(SlotTask slotTask) {
    Task task = slotTask.task();
    if (task.outcome() == TaskOutcome.STOPPED && task.desired() == TaskState.REMOVE) {
      return false;
    }
    Instant runningAt = task.runningAt();
    Instant endedAt = task.endedAt();
    return switch (task.outcome()) {
      case COMPLETED, CRASHED, REJECTED, EVICTED, STOPPED ->
          endedAt != null
              && (runningAt == null || !endedAt.isAfter(runningAt.plus(config.monitorOrDefault())));
      case NOT_ENDED, INTERRUPTED, WITHDRAWN, VOLUME_LOST, NODE_LOST -> false;
    };
  }
}
