package io.skep.scheduler;

import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Finds the tasks of a slot (replica) without scanning the whole service. A service is indexed on
 * the first lookup, which only happens during an update, and stays indexed until it changes.
 */
final class SlotIndex {
  private final Map<ServiceId, Map<Long, Set<TaskId>>> services = new HashMap<>();

  /** Adds a task if its service is indexed. Adding a task twice has no effect. */
  void add(TaskId id, Task task) {
    Map<Long, Set<TaskId>> slots = services.get(task.serviceId());
    if (slots != null) {
      slots.computeIfAbsent(task.slot(), number -> new HashSet<>()).add(id);
    }
  }

  void forget(ServiceId service) {
    services.remove(service);
  }

  /** Returns all tasks in the given task's slot, including that task. */
  List<Versioned<Task>> tasksInSlotOf(SwarmView view, Task task) {
    if (services.putIfAbsent(task.serviceId(), new HashMap<>()) == null) {
      for (TaskId id : view.tasksOf(task.serviceId())) {
        view.task(id).ifPresent(entry -> add(id, entry.value()));
      }
    }
    Set<TaskId> ids =
        Objects.requireNonNull(services.get(task.serviceId()))
            .computeIfAbsent(task.slot(), number -> new HashSet<>());
    ids.removeIf(id -> view.task(id).isEmpty());
    return ids.stream().flatMap(id -> view.task(id).stream()).toList();
  }
}
