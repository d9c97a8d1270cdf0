package io.skep.orchestrator;

import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.model.spec.TaskState;
import io.skep.state.BlockedNodes;
import io.skep.state.Versioned;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Plans a global service: one task on every eligible node. A slot is one node's tasks. */
final class GlobalPlan {
  private final ServiceContext service;
  private final RestartSupervisor restartSupervisor;
  private final RollingUpdate rollingUpdate;
  private final BlockedNodes blockedNodes;

  GlobalPlan(ServiceContext service) {
    this.service = service;
    this.blockedNodes = new BlockedNodes(service.view());
    this.restartSupervisor = new RestartSupervisor(service);
    this.rollingUpdate = new RollingUpdate(service, restartSupervisor);
  }

  /**
   * Adds the service's commands to its plan. Returns the slots that the next plan may handle
   * incrementally; none while a task waits to start on a paused node or to stop on a draining one.
   */
  List<SlotTasks> plan() {
    Set<NodeId> filledNodes = new HashSet<>();
    List<SlotTasks> updatable = new ArrayList<>();
    List<SlotTasks> paused = new ArrayList<>();
    List<SlotTasks> needingTask = new ArrayList<>();
    List<SlotTasks> draining = new ArrayList<>();
    List<SlotTasks> all = SlotTasks.byNode(service.view(), service.id());
    for (SlotTasks slot : all) {
      NodeId id = slot.slot().node();
      Node node = service.node(id);
      if (id == null || node == null || !mayStay(id, node)) {
        stop(slot);
      } else if (node.isDrained()) {
        draining.add(slot);
      } else if (rollingUpdate.needsNoNewTask(slot)) {
        filledNodes.add(id);
        restartSupervisor.reconcile(slot, rollingUpdate.isStartFirst());
        (acceptsTasks(node) ? updatable : paused).add(slot);
      } else if (acceptsTasks(node)) {
        needingTask.add(slot);
      }
    }
    Map<NodeId, Versioned<Node>> nodes = new TreeMap<>(service.view().nodes());
    nodes.forEach(
        (id, node) -> {
          if (!filledNodes.contains(id)
              && acceptsTasks(node.value())
              && mayStay(id, node.value())) {
            long causeIndex = Math.max(service.desiredStateIndex(), node.index());
            service.createAndStart(0, id, causeIndex); // global tasks have slot number 0
          }
        });
    rollingUpdate.plan(updatable, needingTask);
    rollingUpdate.stopSurplus(paused); // no update; only stops a slot's redundant tasks
    draining.forEach(new GlobalDrain(service, all)::plan);
    boolean hasLeavingTask = draining.stream().anyMatch(SlotTasks::isRunning);
    boolean hasWaitingTask =
        paused.stream()
            .flatMap(slot -> slot.wantedTasks().stream()) // the tasks that should run
            .anyMatch(task -> task.task().desired() == TaskState.READY);
    return hasWaitingTask || hasLeavingTask ? List.of() : updatable;
  }

  /**
   * Whether the node accepts new tasks. One with a blocking condition, such as a full disk, counts
   * as paused, because an update would stop its task and could not start another.
   */
  private boolean acceptsTasks(Node node) {
    return node.isActive()
        && blockedNodes.blockingCondition(node, service.service().spec()).isEmpty();
  }

  /** Whether existing tasks may stay on the node, as they may on paused and draining nodes. */
  private boolean mayStay(NodeId id, Node node) {
    return !service.mustVacate(id)
        && Eligibility.meetsConstraints(id, node, service.template().placement());
  }

  private void stop(SlotTasks slot) {
    NodeId node = slot.slot().node();
    long causeIndex =
        node != null && (service.mustVacate(node) || service.isDrained(node))
            ? service.vacateCauseIndex(node)
            : service.desiredStateIndex();
    slot.tasks().forEach(task -> service.plan().setDesired(task, TaskState.SHUTDOWN, causeIndex));
  }
}
