package io.skep.orchestrator;

import io.skep.entity.task.Task;
import io.skep.model.TaskId;
import io.skep.model.spec.ReplicatedJob;
import io.skep.model.spec.TaskState;
import io.skep.state.Slot;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** Plans a replicated job incrementally, by skipping the leading slots that have completed. */
final class IncrementalJobPlanner implements IncrementalPlanner {
  private final ReplicatedJob job;
  private final long runRevision;
  private final NavigableMap<Long, Set<TaskId>> openSlots = new TreeMap<>();
  private long completedSlots;

  /** Requires that a full plan has stopped the tasks of the job's other runs (revisions). */
  IncrementalJobPlanner(ServiceContext service, ReplicatedJob job) {
    this.job = job;
    this.runRevision = service.service().revision();
    for (TaskId id : service.view().tasksOf(service.id())) {
      service.view().task(id).ifPresent(entry -> onTaskChanged(id, entry.value()));
    }
  }

  @Override
  public boolean onTaskChanged(TaskId id, Task task) {
    if (task.revision() != runRevision || task.desired() == TaskState.REMOVE) {
      return true;
    }
    openSlots.computeIfAbsent(task.slot(), number -> new HashSet<>()).add(id);
    return task.slot() >= completedSlots; // A change in a skipped slot needs a full plan.
  }

  @Override
  public boolean planNextStep(ServiceContext service) {
    while (openSlots.containsKey(completedSlots) && isDone(readSlot(service, completedSlots))) {
      openSlots.remove(completedSlots++);
    }
    List<SlotTasks> slots =
        openSlots.keySet().stream().map(number -> readSlot(service, number)).toList();
    new JobPlan(service).plan(job, slots, completedSlots);
    return true;
  }

  private SlotTasks readSlot(ServiceContext service, long number) {
    return SlotTasks.of(
        service.view(),
        new Slot(service.id(), number, null),
        Objects.requireNonNull(openSlots.get(number)));
  }

  /** Whether all tasks have ended, and all that were not told to stop ("wanted") succeeded. */
  private static boolean isDone(SlotTasks slot) {
    return slot.tasks().stream().allMatch(SlotTask::hasEnded)
        && slot.wantedTasks().stream().allMatch(task -> task.task().state() == TaskState.COMPLETE);
  }
}
