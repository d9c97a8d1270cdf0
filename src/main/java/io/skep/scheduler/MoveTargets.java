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
  /** A slot that is to move. If it has no current task, only its placement rules are checked. */
  public record Mover(String name, TaskGroup group, @Nullable Task task) {}

  private final Map<NodeId, NodeInfo> nodes;
  private final VolumeUses volumes;

  public MoveTargets(SwarmView view) {
    this.nodes = Scheduler.of(view).nodes();
    this.volumes = new VolumeUses(view);
  }

  /** Returns all nodes, those with the fewest tasks first. */
  public List<NodeId> byLoad() {
    return nodes.values().stream()
        .sorted(Comparator.comparingInt(NodeInfo::active).thenComparing(NodeInfo::id))
        .map(NodeInfo::id)
        .toList();
  }

  /** Returns why a node cannot take all of these slots. */
  public Optional<String> refusal(NodeId id, List<Mover> slots) {
    NodeInfo node = nodes.get(id);
    if (node == null || !node.isAvailable()) {
      return Optional.of("it is not ready and active");
    }
    List<Claim> tried = new ArrayList<>();
    Optional<String> refusal = Optional.empty();
    for (Mover slot : slots) {
      refusal = refusal.or(() -> refusal(node, slot).map(why -> why + ", for " + slot.name()));
      if (refusal.isEmpty()) {
        tried.addAll(take(node, slot));
      }
    }
    tried.forEach(node::remove);
    return refusal;
  }

  private Optional<String> refusal(NodeInfo node, Mover slot) {
    Pipeline pipeline = Pipeline.of(slot.group());
    Task task = slot.task();
    if (!ConditionFilter.of(slot.group()).isHealthy(node)) {
      return node.node().conditions().stream().findFirst().map(NodeCondition::summary);
    }
    if (task == null) {
      return pipeline.exclusion(node);
    }
    VolumeFilter cluster = VolumeFilter.of(volumes, task);
    return pipeline
        .refusal(node)
        .or(
            () ->
                cluster.applies() && !cluster.alone().check(node)
                    ? Optional.of("a cluster volume is out of its reach")
                    : Optional.empty());
  }

  /** Reserves what these slots need on a node that can take them. */
  public void take(NodeId id, List<Mover> slots) {
    slots.forEach(slot -> take(Objects.requireNonNull(nodes.get(id)), slot));
  }

  private static List<Claim> take(NodeInfo node, Mover slot) {
    if (slot.task() == null) {
      return List.of();
    }
    ResourceDemand demand = ResourceDemand.of(slot.group());
    Claim claim = demand.on(node.id(), node.generic().choose(demand.reservation().generic()));
    node.add(claim);
    return List.of(claim);
  }
}
