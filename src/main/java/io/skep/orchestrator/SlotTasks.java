package io.skep.orchestrator;

import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.state.Slot;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The tasks of one slot (a replica's position in a service), oldest first; never empty. */
record SlotTasks(Slot slot, List<SlotTask> tasks) {
  private static final Comparator<SlotTask> BY_AGE =
      Comparator.comparingLong(task -> task.versioned().createdIndex());

  static final Comparator<Slot> ORDER =
      Comparator.comparingLong(Slot::number).thenComparing(slot -> String.valueOf(slot.node()));

  static SlotTasks of(SwarmView view, Slot slot, Collection<TaskId> ids) {
    return new SlotTasks(
        slot,
        ids.stream()
            .map(id -> new SlotTask(id, view.task(id).orElseThrow()))
            .sorted(BY_AGE)
            .toList());
  }

  /** Returns the slots of a replicated service, by number. */
  static List<SlotTasks> byNumber(SwarmView view, ServiceId service) {
    return group(view, service, task -> new Slot(service, task.slot(), null));
  }

  /** Returns the slots of a global service, by node. */
  static List<SlotTasks> byNode(SwarmView view, ServiceId service) {
    return group(view, service, task -> new Slot(service, 0, task.nodeId()));
  }

  private interface SlotKey {
    Slot of(Task task);
  }

  private static List<SlotTasks> group(SwarmView view, ServiceId service, SlotKey slotKey) {
    Map<Slot, List<SlotTask>> slots = new HashMap<>();
    for (TaskId id : view.tasksOf(service)) {
      Versioned<Task> entry = view.tasks().get(id);
      if (entry != null) {
        slots
            .computeIfAbsent(slotKey.of(entry.value()), slot -> new ArrayList<>())
            .add(new SlotTask(id, entry));
      }
    }
    List<SlotTasks> sorted = new ArrayList<>();
    slots.forEach(
        (slot, tasks) -> {
          tasks.sort(BY_AGE);
          sorted.add(new SlotTasks(slot, tasks));
        });
    sorted.sort(Comparator.comparing(SlotTasks::slot, ORDER));
    return sorted;
  }

  /** Returns the "wanted" tasks: those whose desired state is to run, even if they have ended. */
  List<SlotTask> wantedTasks() {
    return tasks.stream().filter(SlotTask::isWanted).toList();
  }

  SlotTask newest() {
    return tasks.getLast();
  }

  /** Whether one of the tasks is running, and its desired state is running too. */
  boolean isRunning() {
    return tasks.stream().anyMatch(task -> task.task().isRunning());
  }

  boolean hasNewerWanted(SlotTask task) {
    return tasks.stream().anyMatch(other -> other.isWanted() && BY_AGE.compare(other, task) > 0);
  }

  List<SlotTask> olderThan(SlotTask task) {
    return tasks.stream().filter(other -> BY_AGE.compare(other, task) < 0).toList();
  }
}
