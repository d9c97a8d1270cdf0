package io.skep.orchestrator.oneoff;

import io.skep.entity.task.OneOffTasks;
import io.skep.entity.task.Task;
import io.skep.model.TaskId;
import io.skep.model.spec.Ending;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How a one-off task ({@code skep run}) ended, as reported to its client. The exit code is null if
 * the command did not run or its outcome is unknown; the error is null if it exited on its own.
 */
public record RunOutcome(@Nullable Long exitCode, @Nullable String error) {
  private static final String STOPPED_EXTERNALLY = "the container was stopped from outside";

  /** Drops "stopped from outside" if the client itself sent the signal; the node cannot tell. */
  public RunOutcome withoutStopError() {
    return STOPPED_EXTERNALLY.equals(error) ? new RunOutcome(exitCode, null) : this;
  }

  /** Returns the outcome; empty while the task may still start or is running. */
  public static Optional<RunOutcome> of(SwarmView view, TaskId id) {
    Versioned<Task> versioned = view.tasks().get(id);
    if (versioned == null) {
      return unknown("the leader has removed the task, as it did not hear from this manager");
    }
    Task task = versioned.value();
    String stopReason =
        Interruption.of(view, versioned)
            .map(Interruption::why)
            .orElse("its node has left, or its manager was cut off");
    if (task.nodeId() == null) { // pending, unless it was stopped or no node fits it
      return task.isRunnable() && task.status().err() == null
          ? Optional.empty()
          : Optional.of(new RunOutcome(null, task.isRunnable() ? task.status().err() : stopReason));
    }
    Long code = OneOffTasks.exitCode(task).orElse(null);
    return switch (task.outcome()) {
      case NOT_ENDED ->
          Interruption.isNodeLost(view, task) ? unknown(stopReason) : Optional.empty();
      case NODE_LOST -> unknown(stopReason);
      case STOPPED, VOLUME_LOST ->
          Optional.of(new RunOutcome(code, "the command was stopped: " + stopReason));
      case INTERRUPTED -> Optional.of(ended(task, code, STOPPED_EXTERNALLY));
      case COMPLETED, CRASHED, REJECTED, EVICTED, WITHDRAWN -> Optional.of(ended(task, code, null));
    };
  }

  private static Optional<RunOutcome> unknown(String stopReason) {
    return Optional.of(
        new RunOutcome(null, "the outcome of the command is unknown: " + stopReason));
  }

  private static RunOutcome ended(Task task, @Nullable Long code, @Nullable String error) {
    Ending ending = task.status().ending();
    if (code == null) {
      return new RunOutcome(null, task.status().err());
    }
    if (ending != null && ending.kind() == Ending.Kind.OUT_OF_MEMORY) {
      return new RunOutcome(code, "the command ran out of memory");
    }
    return new RunOutcome(code, error);
  }
}
