package io.skep.scheduler;

import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.Placement;
import io.skep.model.spec.TaskStatus;
import io.skep.model.volume.TaskVolume;
import io.skep.scheduler.Placements.Placed;
import io.skep.scheduler.Placements.Waiting;
import io.skep.state.Moves;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One scheduling round. Each pending task is first classified: it waits, goes straight to the node
 * with its local volumes ("data") or its reusable container, or joins a group of equal tasks.
 * {@link #finish} then spreads the groups over the remaining capacity.
 *
 * <p>The view is the swarm's state. A slot is a replica position. A {@link Claim} is what a task
 * occupies on a node, and a {@link FilterPipeline} is the chain of filters that a node must pass.
 * The volume filter "applies" only to tasks with cluster (CSI) volumes. A "move" transfers local
 * volumes between nodes, and a "rebalance" is an update that spreads a service's tasks anew.
 */
final class PlacementRound {
  private final PendingTasks pending;
  private final RecentFailures failures;
  private final Map<NodeId, NodeInfo> nodes;
  private final DataLocality locality;
  private final SlotPredecessors predecessors;
  private final StartOrder startOrder;
  private final List<Placed> placed = new ArrayList<>();
  private final List<Waiting> waiting = new ArrayList<>();
  private final List<TaskId> preassigned = new ArrayList<>();
  private final Map<TaskGroup.Key, List<TaskId>> groups = new LinkedHashMap<>();
  private final Map<TaskId, String> reasonsToLeaveData = new HashMap<>();

  /** Claims that hold a place under max-replicas-per-node for tasks that wait for that node. */
  private final List<Claim> placeholders = new ArrayList<>();

  PlacementRound(
      PendingTasks pending, RecentFailures failures, SlotIndex slots, DataLocality locality) {
    this.pending = pending;
    this.failures = failures;
    this.locality = locality;
    this.nodes = locality.nodes();
    this.predecessors = new SlotPredecessors(locality.view(), slots);
    this.startOrder = new StartOrder(locality.view());
  }

  void classify(TaskId id) {
    Task task = pending.task(id);
    Optional<String> awaitedService = startOrder.awaitedService(task);
    if (awaitedService.isPresent()) {
      pending.deferToNextRound(id);
      locality
          .view()
          .serviceNamed(awaitedService.get())
          .ifPresent(service -> pending.retryOnChangeOf(id, service));
      wait(id, StartOrder.waitingMessage(awaitedService.get()));
    } else if (needsOldTaskToStop(task)) {
      pending.deferToNextRound(id);
      wait(id, TaskStatus.NEEDS_RESOURCES);
    } else if (task.nodeId() != null) {
      if (Moves.excludedNodes(locality.view(), task).contains(task.nodeId())) {
        pending.deferToNextRound(id);
        wait(id, DataLocality.WAITING_FOR_MOVE);
      } else {
        preassigned.add(id);
      }
    } else if (predecessors.awaitsOrchestrator(pending.versioned(id))) {
      pending.deferToNextRound(id);
    } else {
      switch (locality.choose(task).orElse(null)) {
        case null ->
            containerNode(task)
                .ifPresentOrElse(
                    node -> reserve(id, ResourceDemand.of(TaskGroup.of(task)), node),
                    () -> addToGroup(id));
        case DataLocality.GoToData(NodeInfo node) ->
            reserve(id, ResourceDemand.of(TaskGroup.of(task)), node);
        case DataLocality.Wait wait -> waitForData(id, wait);
        case DataLocality.LeaveData(String why) -> {
          reasonsToLeaveData.put(id, why);
          addToGroup(id);
        }
      }
    }
  }

  /** Returns the node of the container that the task would reuse, if it is healthy and fits. */
  Optional<NodeInfo> containerNode(Task task) {
    TaskGroup group = TaskGroup.of(task);
    return predecessors
        .containerNode(task, node -> failures.penalty(node, group.key(), locality.now()) > 0)
        .map(nodes::get)
        .filter(
            node -> !volumeFilter(task).isRelevant() && ConditionFilter.of(group).isHealthy(node))
        .filter(node -> FilterPipeline.of(group).fits(node));
  }

  /** Whether a start-first update's task can get its cluster volumes only if the old task stops. */
  private boolean needsOldTaskToStop(Task task) {
    if (!task.isMadeByUpdate()) {
      return false;
    }
    VolumeFilter volumes = volumeFilter(task);
    if (!volumes.isRelevant()
        || locality
            .view()
            .service(task.serviceId())
            .filter(it -> locality.view().startsFirst(it.value()))
            .isEmpty()) {
      return false;
    }
    FilterPipeline pipeline = FilterPipeline.of(TaskGroup.of(task));
    List<NodeInfo> allowed =
        nodes.values().stream()
            .filter(node -> task.nodeId() == null || node.id().equals(task.nodeId()))
            .filter(node -> node.node().isReady() && node.node().isActive())
            .filter(node -> pipeline.exclusionBySpec(node).isEmpty())
            .toList();
    return allowed.stream().noneMatch(pipeline.and(volumes)::fits)
        && allowed.stream()
            .anyMatch(node -> !volumes.check(node) && volumes.ignoringOwnSlot().check(node));
  }

  private VolumeFilter volumeFilter(Task task) {
    return VolumeFilter.of(locality.volumes(), task);
  }

  Placements finish() {
    placeholders.forEach(
        placeholder -> Objects.requireNonNull(nodes.get(placeholder.node())).add(placeholder));
    Map<TaskGroup.Key, FilterPipeline> pipelines = new HashMap<>();
    preassigned.forEach(id -> confirmPreassigned(id, pipelines));
    groups.values().forEach(this::placeGroup);
    placeholders.forEach(
        placeholder -> Objects.requireNonNull(nodes.get(placeholder.node())).remove(placeholder));
    return new Placements(placed, waiting);
  }

  private void addToGroup(TaskId id) {
    groups.computeIfAbsent(TaskGroup.Key.of(pending.task(id)), key -> new ArrayList<>()).add(id);
  }

  private void waitForData(TaskId id, DataLocality.Wait wait) {
    pending.deferToNextRound(id);
    wait(id, wait.error());
    Optional.ofNullable(wait.until()).ifPresent(until -> pending.retryAt(id, until));
    Task task = pending.task(id);
    Placement placement = task.spec().placement();
    if (placement != null && placement.maxReplicas() > 0 && nodes.containsKey(wait.node())) {
      placeholders.add(
          new Claim(
              wait.node(),
              task.serviceId(),
              new Reservation(0, 0, Map.of()),
              null,
              List.of(),
              true));
    }
  }

  private void confirmPreassigned(TaskId id, Map<TaskGroup.Key, FilterPipeline> pipelines) {
    Task task = pending.task(id);
    TaskGroup group = TaskGroup.of(task);
    FilterPipeline otherFilters =
        pipelines.computeIfAbsent(group.key(), key -> FilterPipeline.of(group));
    FilterPipeline pipeline = otherFilters.and(volumeFilter(task));
    NodeInfo node = task.nodeId() == null ? null : nodes.get(task.nodeId());
    if (node == null) {
      pending.markTried(id); // the node is gone
    } else if (pipeline.fits(node)) {
      reserve(id, ResourceDemand.of(group), node);
    } else {
      wait(
          id,
          pipeline.explain(List.of(node))
              + volumeFilter(task).reasons(Stream.of(node).filter(otherFilters::fits)));
    }
  }

  private void placeGroup(List<TaskId> ids) {
    if (volumeFilter(pending.task(ids.getFirst())).isRelevant()) {
      ids.stream()
          .sorted(Comparator.comparingLong(id -> pending.task(id).slot()))
          .forEach(this::placeWithVolumes);
      return;
    }
    if (ids.stream().allMatch(id -> predecessors.preferredNode(pending.task(id)).isEmpty())) {
      spread(ids, null);
    } else {
      ids.forEach(
          id -> spread(List.of(id), predecessors.preferredNode(pending.task(id)).orElse(null)));
    }
  }

  private void spread(List<TaskId> ids, @Nullable NodeId preferred) {
    Instant now = locality.now();
    TaskGroup group = TaskGroup.of(pending.task(ids.getFirst()));
    ResourceDemand resourceDemand = ResourceDemand.of(group);
    FilterPipeline pipeline = FilterPipeline.of(group);
    TaskGroup.Key key = group.key();
    int next = 0;
    for (List<NodeInfo> candidates : healthyFirst(group)) {
      SpreadTree tree =
          SpreadTree.of(
              candidates,
              group,
              pipeline,
              node -> failures.penalty(node.id(), key, now),
              preferred);
      for (Optional<NodeInfo> best = tree.take(); best.isPresent(); best = tree.take()) {
        NodeInfo node = best.get();
        reserve(ids.get(next++), resourceDemand, node);
        if (next == ids.size()) {
          return;
        }
        tree.putBack(pipeline.fits(node));
      }
    }
    String why = pipeline.explain(nodes.values());
    String error = why.isEmpty() ? "no suitable node" : "no suitable node (" + why + ")";
    // A "home" is the node that holds a slot's local volumes.
    boolean hasData =
        !locality.view().shared().homes().of(pending.task(ids.getLast()).serviceName()).isEmpty();
    for (TaskId id : ids.subList(next, ids.size())) {
      wait(id, error);
      if (hasData) {
        pending.deferToNextRound(id); // Placeholders, or the policy on leaving data, may change.
      }
    }
  }

  /** Returns the healthy nodes, then those with a fault, which get only the leftover tasks. */
  private List<List<NodeInfo>> healthyFirst(TaskGroup group) {
    Map<Boolean, List<NodeInfo>> byHealth =
        nodes.values().stream()
            .collect(Collectors.partitioningBy(ConditionFilter.of(group)::isHealthy));
    return Stream.of(true, false).map(byHealth::get).toList();
  }

  /**
   * Places one task with cluster volumes, which differ by slot. Prefers a node that has them
   * attached, then one that suits all services that share them, then any node.
   */
  private void placeWithVolumes(TaskId id) {
    Task task = pending.task(id);
    TaskGroup group = TaskGroup.of(task);
    VolumeFilter volumes = volumeFilter(task);
    FilterPipeline otherFilters = FilterPipeline.of(group);
    FilterPipeline pipeline = otherFilters.and(volumes);
    NodeId nodeThatRejectedVolume =
        Optional.ofNullable(task.replaces())
            .flatMap(locality.view()::task)
            .filter(old -> old.value().wasRejectedForVolume())
            .map(old -> old.value().nodeId())
            .orElse(null);
    ToIntFunction<NodeInfo> penalty =
        node ->
            failures.penalty(node.id(), group.key(), locality.now())
                + (node.id().equals(nodeThatRejectedVolume)
                        || !ConditionFilter.of(group).isHealthy(node)
                    ? 1
                    : 0);
    boolean rebalanced = predecessors.isRebalanced(task);
    NodeId preferred = predecessors.preferredNode(task).orElse(null);
    Optional<NodeInfo> best =
        nodes.values().stream()
            .filter(node -> !rebalanced && penalty.applyAsInt(node) == 0)
            .filter(node -> pipeline.fits(node) && volumes.hasVolumeAttached(node))
            .findFirst()
            .or(
                () ->
                    SpreadTree.of(
                            nodesForSharingServices(task), group, pipeline, penalty, preferred)
                        .take())
            .or(() -> SpreadTree.of(nodes.values(), group, pipeline, penalty, preferred).take());
    if (best.isPresent()) {
      reserve(id, ResourceDemand.of(group), best.get());
    } else {
      String why = pipeline.explain(nodes.values());
      wait(
          id,
          (why.isEmpty() ? "no suitable node" : "no suitable node (" + why + ")")
              + volumes.reasons(nodes.values().stream().filter(otherFilters::fits)));
    }
  }

  /** Returns the nodes that meet the constraints of all services sharing the volume, if any. */
  private List<NodeInfo> nodesForSharingServices(Task task) {
    List<ConstraintFilter> constraints = VolumeSharers.constraints(locality.view(), task);
    return constraints.isEmpty()
        ? List.of()
        : nodes.values().stream()
            .filter(node -> constraints.stream().allMatch(filter -> filter.check(node)))
            .toList();
  }

  private void reserve(TaskId id, ResourceDemand resourceDemand, NodeInfo node) {
    Task task = pending.task(id);
    String why = reasonsToLeaveData.getOrDefault(id, "its other volumes are elsewhere");
    Claim claim =
        resourceDemand.activeClaim(
            node.id(), node.genericResources().choose(resourceDemand.reservation().generic()));
    List<TaskVolume> volumes = volumeFilter(task).choose(node).volumes();
    locality.volumes().add(id, task, node.id(), volumes);
    locality.claims().put(id, claim);
    node.add(claim);
    pending.remove(id);

    placed.add(
        new Placed(
            id,
            node.id(),
            claim.generic(),
            task.nodeId() != null,
            locality.volumesLeftBehind(task, node, why),
            volumes));
  }

  private void wait(TaskId id, String error) {
    pending.markWaiting(id, error);
    pending.newReason(id).ifPresent(reason -> waiting.add(new Waiting(id, reason)));
  }
}
