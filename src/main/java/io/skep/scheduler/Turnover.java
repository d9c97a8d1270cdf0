package io.skep.scheduler;

import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.RebalanceLabel;
import io.skep.model.spec.TaskState;
import io.skep.state.SickNodes;
import io.skep.state.SlotContainers;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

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
      return !view.startsFirst(service)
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

  /**
   * Returns the node that a task of an update prefers to others with as many tasks of its service:
   * that of its predecessor, if its image is pinned by its ID. The image was sent to the nodes of a
   * forecast, which then holds whatever other services do meanwhile. A forced update and a
   * rebalance are meant to move tasks.
   */
  Optional<NodeId> usualNode(Task task) {
    if (!task.isMadeByUpdate() || PinnedImage.in(task.spec()).isEmpty() || isRebalanced(task)) {
      return Optional.empty();
    }
    return slots.beside(view, task).stream()
        .filter(other -> other.value().nodeId() != null)
        .max(Comparator.comparingLong(Versioned::createdIndex))
        .map(Versioned::value)
        .filter(old -> old.spec().forceUpdate() == task.spec().forceUpdate())
        .map(Task::nodeId);
  }

  /**
   * Returns the node with the container that the task would {@linkplain SlotContainers reuse}. The
   * task stays there however often it crashes, but leaves a node that keeps rejecting it.
   *
   * @param hasFailures whether the service has failed repeatedly on a node
   */
  Optional<NodeId> containerNode(Task task, Predicate<NodeId> hasFailures) {
    boolean wasRejected =
        Optional.ofNullable(task.replaces())
            .flatMap(view::task)
            .filter(old -> old.value().state() == TaskState.REJECTED)
            .isPresent();
    return new SlotContainers(view)
        .previous(task)
        .map(previous -> previous.task().nodeId())
        .filter(node -> !isRebalanced(task) && !(wasRejected && hasFailures.test(node)));
  }

  /** Whether a rebalance has created the task. */
  boolean isRebalanced(Task task) {
    return task.isMadeByUpdate()
        && view.service(task.serviceId())
            .filter(
                it -> RebalanceLabel.revision(it.value().spec(), task.slot()) == task.revision())
            .isPresent();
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
