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
final class JobWindow implements Window {
  private final ReplicatedJob job;
  private final long iteration;
  private final NavigableMap<Long, Set<TaskId>> open = new TreeMap<>();
  private long done;

  /** Must be created after a full plan has stopped the tasks of other iterations. */
  JobWindow(ServiceContext service, ReplicatedJob job) {
    this.job = job;
    this.iteration = service.service().revision();
    for (TaskId id : service.view().tasksOf(service.id())) {
      service.view().task(id).ifPresent(entry -> follow(id, entry.value()));
    }
  }

  @Override
  public boolean follow(TaskId id, Task task) {
    if (task.revision() != iteration || task.desired() == TaskState.REMOVE) {
      return true;
    }
    open.computeIfAbsent(task.slot(), number -> new HashSet<>()).add(id);
    return task.slot() >= done;
  }

  @Override
  public boolean draft(ServiceContext service) {
    while (open.containsKey(done) && isDone(read(service, done))) {
      open.remove(done++);
    }
    List<SlotTasks> slots = open.keySet().stream().map(number -> read(service, number)).toList();
    new JobPlan(service).draft(job, slots, done);
    return true;
  }

  private SlotTasks read(ServiceContext service, long number) {
    return SlotTasks.of(
        service.view(),
        new Slot(service.id(), number, null),
        Objects.requireNonNull(open.get(number)));
  }

  private static boolean isDone(SlotTasks slot) {
    return slot.tasks().stream().allMatch(SlotTask::hasEnded)
        && slot.wanted().stream().allMatch(task -> task.task().state() == TaskState.COMPLETE);
  }
}
