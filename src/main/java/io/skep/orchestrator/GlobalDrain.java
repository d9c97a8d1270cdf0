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
 * stopped, because they may need the node's proxy or log shipper until the end.
 */
final class GlobalDrain {
  private final ServiceContext service;
  private final DrainPace pace;
  private final List<SlotTasks> slots;

  GlobalDrain(ServiceContext service, List<SlotTasks> slots) {
    this.service = service;
    this.pace = new DrainPace(service);
    this.slots = slots;
  }

  /** Returns the global services that may leave a draining node now that this task has ended. */
  static Set<ServiceId> after(SwarmView view, Task ended) {
    NodeId node = ended.nodeId();
    return node == null || NodeDrain.of(view, node).isEmpty() || hasOthers(view, node)
        ? Set.of()
        : alive(view, node).map(Task::serviceId).collect(Collectors.toSet());
  }

  /** Returns the tasks on the node that may have a running container. */
  static Stream<Task> alive(SwarmView view, NodeId node) {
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

  private static boolean hasOthers(SwarmView view, NodeId node) {
    return alive(view, node).anyMatch(task -> !isGlobal(view, task.serviceId()));
  }

  /** Plans for a slot on a draining node. */
  void draft(SlotTasks slot) {
    NodeId node = Objects.requireNonNull(slot.slot().node());
    for (SlotTask task : slot.wanted()) {
      if (pace.runs(task) && hasOthers(service.view(), node)) {
        service.keep(task, DrainWait.GLOBAL);
      } else if (pace.runs(task) && isLast(task)) {
        service.keep(task, DrainWait.LAST);
      } else {
        service.draft().desire(task, TaskState.SHUTDOWN, service.causeOfInvalid(node));
      }
    }
  }

  /** Whether no other task of the service is serving yet, though an active node should have one. */
  private boolean isLast(SlotTask task) {
    return slots.stream()
            .flatMap(slot -> slot.tasks().stream())
            .noneMatch(other -> pace.standsIn(other, task))
        && service.view().nodes().entrySet().stream()
            .anyMatch(each -> shouldServe(each.getKey(), each.getValue().value()));
  }

  private boolean shouldServe(NodeId id, Node node) {
    return node.isActive()
        && !service.isInvalid(id)
        && Eligibility.meets(id, node, service.template().placement());
  }
}
