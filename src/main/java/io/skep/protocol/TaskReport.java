package io.skep.protocol;

import io.skep.model.TaskId;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import java.time.Duration;

/**
 * The status of a task, as observed by an agent.
 *
 * @param causeIndex the event that caused the assignment which led to this status
 */
public record TaskReport(TaskId id, TaskStatus status, long causeIndex) {
  /** How long a passing report may wait for others, with which it is then stored in one write. */
  public static final Duration HOLD = Duration.ofSeconds(1);

  /** Whether the task only passes this state, and has no process yet: no decision depends on it. */
  public boolean isPassing(TaskState desired) {
    ContainerStatus container = status.containerStatus();
    TaskState state = status.state();
    return state != null
        && desired.isAfter(state)
        && TaskState.RUNNING.isAfter(state)
        && (container == null || container.pid() == 0);
  }
}
