package io.skep.orchestrator;

import io.skep.model.NodeId;
import io.skep.model.spec.TaskState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Plans a replicated service: as many slots with a running task as it has replicas. */
final class ReplicatedPlan {
  private final ServiceContext service;
  private final RestartSupervisor restartSupervisor;
  private final RollingUpdate rollingUpdate;

  ReplicatedPlan(ServiceContext service) {
    this.service = service;
    this.restartSupervisor = new RestartSupervisor(service);
    this.rollingUpdate = new RollingUpdate(service, restartSupervisor);
  }

  void draft() {
    List<SlotTasks> occupied = new ArrayList<>();
    List<SlotTasks> vacant = new ArrayList<>();
    for (SlotTasks slot : SlotTasks.byNumber(service.view(), service.id())) {
      (rollingUpdate.isOccupied(slot) ? occupied : vacant).add(slot);
    }
    long wanted = service.service().spec().replicas().orElse(1L);
    List<SlotTasks> kept = keep(occupied, wanted);
    Set<Long> keptNumbers = new HashSet<>();
    kept.forEach(slot -> keptNumbers.add(slot.slot().number()));
    occupied.stream()
        .filter(slot -> !keptNumbers.contains(slot.slot().number()))
        .forEach(this::remove);
    Set<Long> added = add(keptNumbers, wanted);
    List<SlotTasks> refilled =
        vacant.stream().filter(slot -> added.contains(slot.slot().number())).toList();
    vacant.stream().filter(slot -> !added.contains(slot.slot().number())).forEach(this::remove);
    kept.forEach(slot -> restartSupervisor.tend(slot, rollingUpdate.isStartFirst()));
    rollingUpdate.draft(kept, refilled);
  }

  /**
   * Selects the slots to keep when scaling down: first those that run, then those that keep the
   * nodes evenly loaded, then those with lower numbers.
   */
  private static List<SlotTasks> keep(List<SlotTasks> occupied, long wanted) {
    if (occupied.size() <= wanted) {
      return occupied;
    }
    List<SlotTasks> order = new ArrayList<>(occupied);
    order.sort(
        Comparator.comparing((SlotTasks slot) -> !slot.isRunning())
            .thenComparingLong(slot -> slot.slot().number()));
    Map<Long, Integer> rankOnNode = new HashMap<>();
    Map<NodeId, Integer> onNode = new HashMap<>();
    for (SlotTasks slot : order) {
      List<SlotTask> tasks = slot.wanted();
      NodeId node = tasks.size() == 1 ? tasks.getFirst().task().nodeId() : null;
      rankOnNode.put(
          slot.slot().number(),
          node == null ? Integer.MAX_VALUE : onNode.merge(node, 1, Integer::sum));
    }
    order.sort(
        Comparator.comparing((SlotTasks slot) -> !slot.isRunning())
            .thenComparingInt(slot -> rankOnNode.getOrDefault(slot.slot().number(), 0)));
    List<SlotTasks> kept = new ArrayList<>(order.subList(0, (int) wanted));
    kept.sort(Comparator.comparingLong(slot -> slot.slot().number()));
    return kept;
  }

  private void remove(SlotTasks slot) {
    slot.tasks()
        .forEach(task -> service.draft().desire(task, TaskState.REMOVE, service.desiredIndex()));
  }

  /** Fills the free slots with the lowest numbers, from 1. */
  private Set<Long> add(Set<Long> taken, long wanted) {
    Set<Long> added = new HashSet<>();
    for (long number = 1; taken.size() + added.size() < wanted; number++) {
      if (!taken.contains(number)) {
        added.add(number);
        service.createFirst(number, null, service.desiredIndex());
      }
    }
    return added;
  }
}
