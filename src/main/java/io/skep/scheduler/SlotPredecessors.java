package io.skep.scheduler;

import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.RebalanceLabel;
import io.skep.model.spec.TaskState;
import io.skep.state.BlockedNodes;
import io.skep.state.SlotContainers;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Relates pending tasks to the earlier tasks of their slots (replicas), for one scheduling round. A
 * claim is the resources that a task occupies on a node; a home is the node with a local volume. A
 * blocked node has a problem, such as a full disk, that keeps it from getting new tasks.
 */
final class SlotPredecessors {
  private final SwarmView view;
  private final SlotIndex slots;
  private final BlockedNodes blockedNodes;
  private final Map<ServiceId, Long> filledSlotCounts = new HashMap<>();

  SlotPredecessors(SwarmView view, SlotIndex slots) {
    this.view = view;
    this.slots = slots;
    this.blockedNodes = new BlockedNodes(view);
  }

  /**
   * Whether a task must wait for other commands of the plan that created it. A plan's commands are
   * stored one by one, and two kinds affect placement: the stop of the task's predecessor, and the
   * tasks of other slots, which must be able to return to their local volumes.
   */
  boolean awaitsOrchestrator(Versioned<Task> entry) {
    Task task = entry.value();
    Service service = view.service(task.serviceId()).map(Versioned::value).orElse(null);
    if (service != null && isScalingToZero(service)) {
      return true;
    }
    if (service == null || service.revision() != task.revision()) {
      return false;
    }
    TaskId replaced = task.replaces();
    // A restart waits while the ended task still holds its claim, an update until the old task is
    // told to stop, and a new slot of a service with local volumes until all slots have a task.
    if (replaced != null) {
      return view.task(replaced).filter(old -> Claim.isHeldAfterEnd(old.value())).isPresent();
    }
    if (task.isMadeByUpdate()) {
      return !view.startsFirst(service)
          && !service.hasPausedUpdate()
          && slots.tasksInSlotOf(view, task).stream()
              .filter(other -> other.value().desired() != TaskState.REMOVE)
              .filter(other -> other.createdIndex() < entry.createdIndex())
              .filter(other -> !blockedNodes.holdsDataOnBlockedNode(other.value(), service.spec()))
              // active: not yet told to stop
              .anyMatch(other -> Claim.of(other.value()).filter(Claim::active).isPresent());
    }
    return !view.shared().homes().of(service.name()).isEmpty()
        && filledSlots(task) < service.spec().replicas().orElse(0L);
  }

  /**
   * Returns the node that an update's task prefers among those with equally many tasks of its
   * service: its predecessor's node, if the image is pinned by ID (in no registry). Such an image
   * is sent ahead to the predicted nodes, and this preference keeps the prediction true whatever
   * other services do. Empty for a forced update or a rebalance, which are meant to move tasks.
   */
  Optional<NodeId> preferredNode(Task task) {
    if (!task.isMadeByUpdate() || PinnedImage.ofTask(task.spec()).isEmpty() || isRebalanced(task)) {
      return Optional.empty();
    }
    return slots.tasksInSlotOf(view, task).stream()
        .filter(other -> other.value().nodeId() != null)
        .max(Comparator.comparingLong(Versioned::createdIndex))
        .map(Versioned::value)
        .filter(old -> old.spec().forceUpdate() == task.spec().forceUpdate())
        .map(Task::nodeId);
  }

  /**
   * Returns the node with the container that the task would {@linkplain SlotContainers reuse}. The
   * task stays there however often it crashes, but leaves a node that keeps rejecting it. {@code
   * hasFailures} tests whether the service has failed repeatedly on a node.
   */
  Optional<NodeId> containerNode(Task task, Predicate<NodeId> hasFailures) {
    boolean wasRejected =
        Optional.ofNullable(task.replaces())
            .flatMap(view::task)
            .filter(old -> old.value().state() == TaskState.REJECTED)
            .isPresent();
    return new SlotContainers(view)
        .taskToReuse(task)
        .map(previous -> previous.task().nodeId())
        .filter(node -> !isRebalanced(task) && !(wasRejected && hasFailures.test(node)));
  }

  /** Whether a rebalance (an update that spreads tasks over the nodes) has created the task. */
  boolean isRebalanced(Task task) {
    return task.isMadeByUpdate()
        && view.service(task.serviceId())
            .filter(
                it ->
                    RebalanceLabel.requestedAtRevision(it.value().spec(), task.slot())
                        == task.revision())
            .isPresent();
  }

  /**
   * Whether a service with local volumes is being scaled to 0. Its pending tasks are held, so that
   * they do not take the resources of a slot with data while both are being removed.
   */
  private boolean isScalingToZero(Service service) {
    return service.withoutCanaries().spec().replicas().orElse(1L) == 0
        && !view.shared().homes().of(service.name()).isEmpty();
  }

  private long filledSlots(Task task) {
    return filledSlotCounts.computeIfAbsent(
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
