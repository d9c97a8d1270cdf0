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
 * Finds the tasks of a slot without a search through its service. A service is indexed when it is
 * first asked for, which only an update does, and until it changes.
 */
final class SlotIndex {
  private final Map<ServiceId, Map<Long, Set<TaskId>>> services = new HashMap<>();

  /** Takes note of a task that may be new. */
  void add(TaskId id, Task task) {
    Map<Long, Set<TaskId>> slots = services.get(task.serviceId());
    if (slots != null) {
      slots.computeIfAbsent(task.slot(), number -> new HashSet<>()).add(id);
    }
  }

  void forget(ServiceId service) {
    services.remove(service);
  }

  /** Returns the tasks in the slot of this one, itself included. */
  List<Versioned<Task>> beside(SwarmView view, Task task) {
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
