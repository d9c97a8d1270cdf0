package io.skep.scheduler;

import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.constraint.ConstrainedNode;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.Resources;
import io.skep.state.BlockedNodes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A node with its free resources. Mutable; belongs to one {@link Scheduler}. */
final class NodeInfo {
  private final NodeId id;
  private final Supplier<BlockedNodes> blockedNodes;
  private Node node;
  private boolean available;
  private ConstrainedNode constraintFacts;
  private GenericPool generic; // the free generic resources, such as GPUs
  private long nanoCpusFree;
  private long memoryFree;
  private int activeTasks; // those that were not told to stop
  private final Map<ServiceId, Integer> activeByService = new HashMap<>();
  private final Map<HostModePort, Integer> ports = new HashMap<>();

  NodeInfo(NodeId id, Node node, Supplier<BlockedNodes> blockedNodes) {
    this.blockedNodes = blockedNodes;
    this.id = id;
    this.node = node;
    this.available = isAvailable(node);
    this.constraintFacts = NodeFacts.forConstraints(id, node);
    Resources all = resources(node);
    this.nanoCpusFree = all.nanoCpus();
    this.memoryFree = all.memoryBytes();
    this.generic = new GenericPool(all.genericResources());
  }

  private static Resources resources(Node node) {
    NodeDescription description = node.description();
    Resources resources = description == null ? null : description.resources();
    return resources == null ? new Resources(0, 0, null) : resources;
  }

  /** Whether the other state of this node has the same resources, so {@link #update} suffices. */
  boolean hasSameResources(Node other) {
    return resources(node).equals(resources(other));
  }

  /** Updates everything except the resources. */
  void update(Node other) {
    this.node = other;
    this.available = isAvailable(other);
    this.constraintFacts = NodeFacts.forConstraints(id, other);
  }

  NodeId id() {
    return id;
  }

  Node node() {
    return node;
  }

  private static boolean isAvailable(Node node) {
    return node.isReady() && node.isActive(); // active: neither paused nor drained
  }

  boolean isAvailable() {
    return available;
  }

  /** Returns a reported fault of the node, such as a full disk, that keeps tasks from starting. */
  Optional<NodeCondition> blockingCondition(boolean usesNetworks) {
    return blockedNodes.get().blockingCondition(node, usesNetworks);
  }

  ConstrainedNode constraintFacts() {
    return constraintFacts;
  }

  GenericPool genericResources() {
    return generic;
  }

  long nanoCpusFree() {
    return nanoCpusFree;
  }

  long memoryFree() {
    return memoryFree;
  }

  int activeTasks() {
    return activeTasks;
  }

  /** Returns the task count for ranking; -1 on the preferred node, so that it ranks as emptiest. */
  int taskCountForRank(@Nullable NodeId preferred) {
    return id.equals(preferred) ? -1 : activeTasks;
  }

  int activeTasksOf(ServiceId service) {
    return activeByService.getOrDefault(service, 0);
  }

  /**
   * Returns the service's task count for spreading; 0 on a drained node, so that the leaving tasks
   * do not keep their replacements out of the same zone.
   */
  int spreadCountOf(ServiceId service) {
    return node.isDrained() ? 0 : activeTasksOf(service);
  }

  boolean uses(HostModePort port) {
    return ports.containsKey(port);
  }

  void add(Claim claim) { // a claim is what one task occupies
    nanoCpusFree -= claim.reservation().nanoCpus();
    memoryFree -= claim.reservation().memoryBytes();
    generic.take(claim.generic());
    claim.ports().forEach(port -> ports.merge(port, 1, Integer::sum));
    if (claim.active()) {
      activeTasks++;
      activeByService.merge(claim.service(), 1, Integer::sum);
    }
  }

  void remove(Claim claim) {
    nanoCpusFree += claim.reservation().nanoCpus();
    memoryFree += claim.reservation().memoryBytes();
    generic.release(claim.generic());
    claim.ports().forEach(port -> ports.computeIfPresent(port, (p, n) -> n == 1 ? null : n - 1));
    if (claim.active()) {
      activeTasks--;
      activeByService.computeIfPresent(claim.service(), (s, n) -> n == 1 ? null : n - 1);
    }
  }
}
