package io.skep.scheduler;

import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeCondition;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Checks which nodes could run slots whose local volumes are to move there. Not thread-safe. */
public final class MoveTargets {
  /** A slot (replica) that is to move. Without a task, only its spec's placement is checked. */
  public record MovingSlot(String name, TaskGroup group, @Nullable Task task) {}

  private final Map<NodeId, NodeInfo> nodes;
  private final VolumeUses volumes;

  public MoveTargets(SwarmView view) {
    this.nodes = Scheduler.of(view).nodes();
    this.volumes = new VolumeUses(view);
  }

  public List<NodeId> byFewestTasks() {
    return nodes.values().stream()
        .sorted(Comparator.comparingInt(NodeInfo::activeTasks).thenComparing(NodeInfo::id))
        .map(NodeInfo::id)
        .toList();
  }

  /** Returns why a node cannot take all of these slots. */
  public Optional<String> refusal(NodeId id, List<MovingSlot> slots) {
    NodeInfo node = nodes.get(id);
    if (node == null || !node.isAvailable()) {
      return Optional.of("it is not ready and active");
    }
    List<Claim> trialClaims = new ArrayList<>();
    Optional<String> refusal = Optional.empty();
    for (MovingSlot slot : slots) {
      refusal = refusal.or(() -> refusal(node, slot).map(why -> why + ", for " + slot.name()));
      if (refusal.isEmpty()) {
        trialClaims.addAll(reserve(node, slot));
      }
    }
    trialClaims.forEach(node::remove);
    return refusal;
  }

  private Optional<String> refusal(NodeInfo node, MovingSlot slot) {
    FilterPipeline pipeline = FilterPipeline.of(slot.group()); // the scheduler's filters
    Task task = slot.task();
    if (!ConditionFilter.of(slot.group()).isHealthy(node)) {
      return node.node().conditions().stream().findFirst().map(NodeCondition::summary);
    }
    if (task == null) {
      return pipeline.exclusionBySpec(node);
    }
    VolumeFilter clusterVolumes = VolumeFilter.of(volumes, task);
    return pipeline
        .refusal(node)
        .or(
            () ->
                clusterVolumes.isRelevant() && !clusterVolumes.ignoringOwnSlot().check(node)
                    ? Optional.of("a cluster volume is out of its reach")
                    : Optional.empty());
  }

  /** Reserves what these slots need on a node that can take them. */
  public void reserve(NodeId id, List<MovingSlot> slots) {
    slots.forEach(slot -> reserve(Objects.requireNonNull(nodes.get(id)), slot));
  }

  private static List<Claim> reserve(NodeInfo node, MovingSlot slot) {
    if (slot.task() == null) {
      return List.of();
    }
    ResourceDemand demand = ResourceDemand.of(slot.group());
    Claim claim =
        demand.activeClaim(
            node.id(), node.genericResources().choose(demand.reservation().generic()));
    node.add(claim);
    return List.of(claim);
  }
}
