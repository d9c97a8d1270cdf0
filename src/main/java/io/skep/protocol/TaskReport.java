package io.skep.protocol;

import io.skep.model.TaskId;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import java.time.Duration;

/**
 * The status of a task, as observed by an agent.
 *
 * @param causeIndex the log index of the event that caused the assignment being reported on
 */
public record TaskReport(TaskId id, TaskStatus status, long causeIndex) {
  /** How long a transient report may be delayed, to be stored with later ones in one write. */
  public static final Duration MAX_DELAY = Duration.ofSeconds(1);

  /** Whether the task is still starting and has no process. No decision depends on such a state. */
  public boolean isTransient(TaskState desired) {
    ContainerStatus container = status.containerStatus();
    TaskState state = status.state();
    return state != null
        && desired.isAfter(state)
        && TaskState.RUNNING.isAfter(state)
        && (container == null || container.pid() == 0);
  }
}
