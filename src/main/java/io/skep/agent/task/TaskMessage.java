package io.skep.agent.task;

import io.skep.agent.container.StepResult;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.TaskReport;
import java.util.List;
import java.util.Optional;

/**
 * Messages to the actor that controls a task on a node: from the node's agent, and from the task's
 * steps (background work such as pulling the image). A report is a status for the managers.
 */
public sealed interface TaskMessage {
  /** The task was assigned, or its desired state has changed. */
  record Assign(AssignedTask task) implements TaskMessage {}

  /** The managers have stored this report. */
  record ReportStored(TaskReport report) implements TaskMessage {}

  enum Signal implements TaskMessage {
    /** Inspect the container, because it may have changed. */
    INSPECT,

    /** The task's container is running. */
    RUNNING,
    /** The container has just been started, perhaps by a user. */
    STARTED,
    /** The task has no container. */
    ABSENT,
    /** The managers have deleted the task: stop its container and remove everything. */
    DELETE,
    /** The backoff after a failed step is over. */
    RETRY,
    /** A timer: if the task still waits for the drivers that supply its secrets, report that. */
    SECRET_DRIVERS_SLOW,
    /** Everything that belonged to a deleted task has been removed. */
    REMOVED
  }

  /** The reports are in the node's store; {@code error} is set if they are not on disk yet. */
  record Persisted(List<TaskReport> reports, Optional<String> error) implements TaskMessage {}

  /** The attempt to pull the image is over; {@code error} is set if it failed. */
  record Pulled(Optional<String> error) implements TaskMessage {}

  /** The task cannot start yet, and must retry. */
  record Blocked(String reason) implements TaskMessage {}

  /** A step is taking long: report what the task waits for. */
  record StepOverdue() implements TaskMessage {}

  record StepDone(StepResult result) implements TaskMessage {}

  /** A step failed or timed out. */
  record StepFailed(Throwable cause) implements TaskMessage {}
}
