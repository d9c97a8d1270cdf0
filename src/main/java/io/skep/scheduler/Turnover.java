package io.skep.scheduler;

import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.state.SickNodes;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.HashMap;
import java.util.Map;

/**
 * Relates pending tasks to the earlier tasks of their slots, for one round. The commands of a plan
 * are stored one by one, so a task may appear before the others that were planned with it.
 */
final class Turnover {
  private final SwarmView view;
  private final SlotIndex slots;
  private final SickNodes sickNodes;
  private final Map<ServiceId, Long> filled = new HashMap<>();

  Turnover(SwarmView view, SlotIndex slots) {
    this.view = view;
    this.slots = slots;
    this.sickNodes = new SickNodes(view);
  }

  /**
   * Whether the rest of the task's plan is still to come, and would change its placement: the order
   * to stop for the task before it, or the tasks of other slots, which return to their data.
   */
  boolean isEarly(Versioned<Task> entry) {
    Task task = entry.value();
    Service service = view.service(task.serviceId()).map(Versioned::value).orElse(null);
    if (service != null && isEmptied(service)) {
      return true;
    }
    if (service == null || service.revision() != task.revision()) {
      return false;
    }
    TaskId replaced = task.replaces();
    if (replaced != null) {
      return view.task(replaced).filter(old -> Claim.isKept(old.value())).isPresent();
    }
    if (task.isMadeByUpdate()) {
      return !service.startsFirst()
          && !service.hasPaused()
          && slots.beside(view, task).stream()
              .filter(other -> other.value().desired() != TaskState.REMOVE)
              .filter(other -> other.createdIndex() < entry.createdIndex())
              .filter(other -> !sickNodes.servesData(other.value(), service.spec()))
              .anyMatch(other -> Claim.of(other.value()).filter(Claim::active).isPresent());
    }
    return !view.shared().homes().of(service.name()).isEmpty()
        && filledSlots(task) < service.spec().replicas().orElse(0L);
  }

  /** A slot that has waited must not take the room of one with data while both are removed. */
  private boolean isEmptied(Service service) {
    return service.stable().spec().replicas().orElse(1L) == 0
        && !view.shared().homes().of(service.name()).isEmpty();
  }

  private long filledSlots(Task task) {
    return filled.computeIfAbsent(
        task.serviceId(),
        service ->
            view.tasksOf(service).stream()
                .flatMap(id -> view.task(id).stream())
                .filter(each -> each.value().desired() != TaskState.REMOVE)
                .map(each -> each.value().slot())
                .distinct()
                .count());
  }
}
