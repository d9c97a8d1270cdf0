package io.skep.membership.hosts;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Orders the nodes for a rolling upgrade or reboot, and checks whether one may be stopped. */
public final class MaintenanceOrder {
  private MaintenanceOrder() {}

  /**
   * Sorts nodes: first any that an earlier run left under maintenance, then workers, and the leader
   * last. Callers sort again before each node, because the leader may have changed.
   */
  public static List<ListedNode> sorted(List<ListedNode> nodes) {
    return nodes.stream()
        .sorted(
            Comparator.comparing((ListedNode node) -> !node.isUnderMaintenance())
                .thenComparing(ListedNode::isManager)
                .thenComparing(ListedNode::isLeader)
                .thenComparing(ListedNode::name))
        .toList();
  }

  /** Whether a swarm has too few managers to keep its quorum while one of them is down. */
  public static boolean losesQuorumOnRestart(List<ListedNode> all) {
    return all.stream().filter(ListedNode::isManager).count() < 3;
  }

  /** Returns why a node must not stop now; empty if it may. */
  public static Optional<String> reasonNotToStop(ListedNode next, List<ListedNode> all) {
    List<ListedNode> others = all.stream().filter(node -> !node.id().equals(next.id())).toList();
    Optional<ListedNode> unfinished =
        others.stream().filter(node -> node.isUnderMaintenance() && !node.isUp()).findFirst();
    if (unfinished.isPresent()) {
      return Optional.of(unfinished.get().name() + " is under maintenance, and is not back yet");
    }
    List<ListedNode> managers = others.stream().filter(ListedNode::isManager).toList();
    List<String> unreachable =
        managers.stream().filter(node -> !node.isUp()).map(ListedNode::name).toList();
    boolean keepsQuorum = managers.size() - unreachable.size() > (managers.size() + 1) / 2;
    // Stopping a node that is not a reachable manager cannot cost the quorum.
    return !next.isReachable() || unreachable.isEmpty() || keepsQuorum
        ? Optional.empty()
        : Optional.of(
            "the swarm would lose its quorum, as the manager %s is not reachable"
                .formatted(String.join(" and ", unreachable)));
  }
}
