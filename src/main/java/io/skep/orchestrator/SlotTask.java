package io.skep.orchestrator;

import io.skep.entity.task.Task;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.state.Versioned;

/** A task with its ID and log indexes, as the orchestrator sees it in a service's slot. */
record SlotTask(TaskId id, Versioned<Task> versioned) {
  Task task() {
    return versioned.value();
  }

  /** Whether the task should run, whatever its observed state is. */
  boolean isWanted() {
    return task().isWanted();
  }

  boolean hasEnded() {
    return task().state().isTerminal();
  }

  /** Whether the task was told to stop before it was assigned to a node. */
  boolean willNeverRun() {
    return !isWanted() && task().state().compareTo(TaskState.ASSIGNED) < 0;
  }

  /** Whether the scheduler has tried and failed to place the task. */
  boolean isUnplaceable() {
    return task().state() == TaskState.PENDING && task().status().err() != null;
  }

  boolean isMadeByUpdate() {
    return task().isMadeByUpdate();
  }
}
