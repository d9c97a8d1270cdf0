package io.skep.orchestrator;

import io.skep.entity.task.Task;
import io.skep.model.spec.UpdateStatus;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Counts the slots (replicas) that a rolling update is working on, to limit its parallelism. */
final class UpdateParallelism {
  private final ServiceContext service;
  private final Function<SlotTasks, List<SlotTask>> tasksOfUpdate;
  private final UpdateTimeout timeout;
  private final long delayNanos;

  UpdateParallelism(
      ServiceContext service,
      Function<SlotTasks, List<SlotTask>> tasksOfUpdate,
      UpdateTimeout timeout,
      long delayNanos) {
    this.service = service;
    this.tasksOfUpdate = tasksOfUpdate;
    this.timeout = timeout;
    this.delayNanos = delayNanos;
  }

  /** Counts the update's tasks in progress in these slots. A task is "wanted" if it should run. */
  UpdateLoad load(List<SlotTasks> slots) {
    long busy = 0;
    long unplaced = 0;
    long fewerRunning = 0; // slots running before the update, minus those running now
    for (SlotTasks slot : slots) {
      List<SlotTask> updateTasks = tasksOfUpdate.apply(slot);
      fewerRunning += (ranBefore(slot, updateTasks) ? 1 : 0) - (slot.isRunning() ? 1 : 0);
      for (SlotTask task : updateTasks) {
        if (timeout.hasTimedOut(task)) {
          continue; // The update no longer waits for this task.
        }
        if (task.isWanted() && task.isUnplaceable() && !slot.isRunning()) {
          unplaced++; // no node fits the task
        } else if (isBusy(task)) {
          busy++;
        }
      }
    }
    return new UpdateLoad(busy, unplaced, fewerRunning, 0);
  }

  /** Whether the slot was running when it got its first new task, or else at the update's start. */
  private boolean ranBefore(SlotTasks slot, List<SlotTask> updateTasks) {
    if (updateTasks.isEmpty()) {
      UpdateStatus status = service.service().updateStatus();
      Instant start = status == null ? null : status.startedAt();
      return slot.wantedTasks().stream()
          .anyMatch(task -> ranAt(task.task(), start == null ? service.now() : start));
    }
    // Skips tasks of earlier start-first updates that never ran, as the old task kept running.
    List<SlotTask> before =
        slot.olderThan(updateTasks.getFirst()).stream()
            .filter(task -> !task.isMadeByUpdate() || task.task().runningAt() != null)
            .toList();
    return !before.isEmpty()
        && ranAt(before.getLast().task(), updateTasks.getFirst().task().createdAt());
  }

  private static boolean ranAt(Task task, Instant time) {
    return task.runningAt() != null
        && !task.runningAt().isAfter(time)
        && (task.endedAt() == null || !task.endedAt().isBefore(time));
  }

  /** Whether the task has not run for the update delay yet. Plans a wake-up for the delay's end. */
  private boolean isBusy(SlotTask task) {
    Instant ranOrStopped = ranOrStoppedAt(task);
    return ranOrStopped == null || !service.isDueElseSchedule(ranOrStopped.plusNanos(delayNanos));
  }

  /**
   * Returns when the task first ran, or else when it ended or was told to stop; null if none of
   * these has happened. A task that was told to stop is not waited for, because on a node that is
   * down its end may be recorded only after a day.
   */
  static @Nullable Instant ranOrStoppedAt(SlotTask slotTask) {
    Task task = slotTask.task();
    if (task.runningAt() != null) {
      return task.runningAt();
    }
    return task.endedAt() == null && !slotTask.isWanted() ? task.updatedAt() : task.endedAt();
  }
}
