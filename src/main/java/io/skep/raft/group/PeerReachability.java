package io.skep.raft.group;

import io.skep.model.spec.node.Reachability;
import io.skep.raft.Managers.Manager;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks how long each manager has been reachable from the leader. The one that has been reachable
 * the longest is the best next leader, because it is stable and most likely up to date.
 */
final class PeerReachability {
  private final Map<String, Long> reachableSince = new ConcurrentHashMap<>();

  void recordReachable(List<Manager> members, long nowNanos) {
    var reachable =
        members.stream().filter(PeerReachability::isReachable).map(Manager::id).toList();
    reachableSince.keySet().retainAll(reachable);
    reachable.forEach(id -> reachableSince.putIfAbsent(id, nowNanos));
  }

  List<Manager> mostStableFirst(List<Manager> members) {
    return members.stream()
        .filter(member -> !member.isLeader() && isReachable(member))
        .sorted(
            Comparator.comparingLong(
                member -> reachableSince.getOrDefault(member.id(), Long.MAX_VALUE)))
        .toList();
  }

  private static boolean isReachable(Manager member) {
    return member.reachability() == Reachability.REACHABLE;
  }
}
