package io.skep.diagnosis.verdict;

import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.state.Slot;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The tasks that the view has of a slot, the oldest first; at least one. */
record SlotHistory(Slot slot, List<Entry> tasks) {
  record Entry(TaskId id, Task task, long created) {
    boolean isWanted() {
      return !task.desired().isAfter(TaskState.COMPLETE);
    }
  }

  /** Returns the slots in a fixed order, with only the tasks that pass the filter. */
  static List<SlotHistory> of(
      SwarmView view, ServiceId id, boolean global, Predicate<Task> filter) {
    Map<Slot, List<Entry>> slots = new HashMap<>();
    for (TaskId taskId : view.tasksOf(id)) {
      Versioned<Task> entry = view.task(taskId).orElseThrow();
      Task task = entry.value();
      if (task.desired() != TaskState.REMOVE && filter.test(task)) {
        slots
            .computeIfAbsent(
                new Slot(id, task.slot(), global ? task.nodeId() : null), _ -> new ArrayList<>())
            .add(new Entry(taskId, task, entry.createdIndex()));
      }
    }
    slots.values().forEach(tasks -> tasks.sort(Comparator.comparingLong(Entry::created)));
    return slots.entrySet().stream()
        .map(each -> new SlotHistory(each.getKey(), each.getValue()))
        .sorted(
            Comparator.comparingLong((SlotHistory each) -> each.slot().number())
                .thenComparing(each -> String.valueOf(each.slot().node())))
        .toList();
  }

  /** The newest task that should run, or else the newest. */
  Entry current() {
    return tasks.reversed().stream().filter(Entry::isWanted).findFirst().orElse(tasks.getLast());
  }
}
