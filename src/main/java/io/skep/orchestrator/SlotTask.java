package io.skep.orchestrator;

import io.skep.entity.task.Task;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.state.Versioned;

/** A task of a slot. */
record SlotTask(TaskId id, Versioned<Task> entry) {
  Task task() {
    return entry.value();
  }

  /** Whether the task should run, whatever its observed state is. */
  boolean isWanted() {
    return task().isWanted();
  }

  /** Whether the task has ended, for any reason. */
  boolean hasEnded() {
    return task().state().isTerminal();
  }

  /** Whether the task was told to stop before it was assigned to a node. */
  boolean willNeverRun() {
    return !isWanted() && task().state().compareTo(TaskState.ASSIGNED) < 0;
  }

  /** Whether the scheduler has not placed it: it lacks a node, or needs room on its own. */
  boolean isUnplaceable() {
    return task().state() == TaskState.PENDING && task().status().err() != null;
  }

  boolean isMadeByUpdate() {
    return task().isMadeByUpdate();
  }
}
