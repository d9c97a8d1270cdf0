package io.skep.orchestrator;

import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.TaskState;
import io.skep.state.NodeDrain;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stops a global service's task on a draining node only after all non-global tasks there have
 * stopped, because they may need the node's proxy or log shipper until the end. A view is the
 * swarm's state, a slot has the service's tasks on one node, and a "wanted" task is one that should
 * run. Tasks must "vacate" a node that is down, leaving or past its drain deadline.
 */
final class GlobalDrain {
  private final ServiceContext service;
  private final DrainThrottle throttle;
  private final List<SlotTasks> allSlots;

  GlobalDrain(ServiceContext service, List<SlotTasks> allSlots) {
    this.service = service;
    this.throttle = new DrainThrottle(service);
    this.allSlots = allSlots;
  }

  /** Returns the global services that may leave a draining node now that this task has ended. */
  static Set<ServiceId> unblockedBy(SwarmView view, Task ended) {
    NodeId node = ended.nodeId();
    return node == null || NodeDrain.of(view, node).isEmpty() || hasNonGlobalTasks(view, node)
        ? Set.of()
        : liveTasks(view, node).map(Task::serviceId).collect(Collectors.toSet());
  }

  /** Returns the tasks on the node that may have a running container. */
  static Stream<Task> liveTasks(SwarmView view, NodeId node) {
    return view.tasksOn(node).stream()
        .map(id -> view.task(id).orElseThrow().value())
        .filter(task -> task.state().isAfter(TaskState.PENDING) && !task.state().isTerminal());
  }

  static boolean isGlobal(SwarmView view, ServiceId id) {
    return view.service(id)
        .map(entry -> entry.value().spec().mode())
        .map(ServiceMode::global)
        .isPresent();
  }

  private static boolean hasNonGlobalTasks(SwarmView view, NodeId node) {
    return liveTasks(view, node).anyMatch(task -> !isGlobal(view, task.serviceId()));
  }

  /** Stops the slot's tasks on its draining node, or records why they keep running for now. */
  void plan(SlotTasks slot) {
    NodeId node = Objects.requireNonNull(slot.slot().node());
    for (SlotTask task : slot.wantedTasks()) {
      if (throttle.keepsRunning(task) && hasNonGlobalTasks(service.view(), node)) {
        service.deferDrain(task, DrainWaitReason.GLOBAL);
      } else if (throttle.keepsRunning(task) && isLastServing(task)) {
        service.deferDrain(task, DrainWaitReason.LAST_HEALTHY);
      } else {
        service.plan().setDesired(task, TaskState.SHUTDOWN, service.vacateCauseIndex(node));
      }
    }
  }

  /** Whether no other task of the service is serving yet, though an active node should have one. */
  private boolean isLastServing(SlotTask task) {
    return allSlots.stream()
            .flatMap(slot -> slot.tasks().stream())
            .noneMatch(other -> throttle.canTakeOverFrom(other, task))
        && service.view().nodes().entrySet().stream()
            .anyMatch(each -> shouldServe(each.getKey(), each.getValue().value()));
  }

  private boolean shouldServe(NodeId id, Node node) {
    return node.isActive()
        && !service.mustVacate(id)
        && Eligibility.meetsConstraints(id, node, service.template().placement());
  }
}
