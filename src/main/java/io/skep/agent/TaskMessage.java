package io.skep.agent;

import io.skep.protocol.AssignedTask;
import io.skep.protocol.TaskReport;
import java.util.List;
import java.util.Optional;

/** Messages to the controller of a task, from the agent and from its own steps. */
sealed interface TaskMessage {
  /** The task was assigned, or its desired state has changed. */
  record Assign(AssignedTask task) implements TaskMessage {}

  /** The managers have stored this report. */
  record Reported(TaskReport report) implements TaskMessage {}

  /** Messages without parameters. */
  enum Word implements TaskMessage {
    /** Inspect the container, as it may have changed. */
    LOOK,
    /** The container is running. */
    RUNS,
    /** The container has just been started, perhaps by a user. */
    STARTED,
    /** The task has no container. */
    ABSENT,
    /** The managers have deleted the task: stop its container and remove everything. */
    DROP,
    /** The pause after a failed step is over. */
    RETRY,
    /** The drivers of its secrets may still not have answered. */
    SLOW_DRIVERS,
    /** Everything that belonged to a dropped task has been removed. */
    REMOVED
  }

  /** These reports are in the store; {@code error} says why they are not on disk yet. */
  record Persisted(List<TaskReport> reports, Optional<String> error) implements TaskMessage {}

  /** The attempt to pull the image is over; {@code trouble} is the error message if it failed. */
  record Pulled(Optional<String> trouble) implements TaskMessage {}

  /** The task cannot start yet, for this reason, and is to try again. */
  record Blocked(String reason) implements TaskMessage {}

  /** It is time to say what the task waits for. */
  record Overdue() implements TaskMessage {}

  /** A step has completed. */
  record Done(StepResult result) implements TaskMessage {}

  /** A step failed or timed out. */
  record Trouble(Throwable why) implements TaskMessage {}
}
