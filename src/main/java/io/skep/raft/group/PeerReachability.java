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
  private final Map<String, Long> since = new ConcurrentHashMap<>();

  /** Records which members are reachable at the given {@link System#nanoTime}. */
  void note(List<Manager> members, long time) {
    var reachable = members.stream().filter(PeerReachability::answers).map(Manager::id).toList();
    since.keySet().retainAll(reachable);
    reachable.forEach(id -> since.putIfAbsent(id, time));
  }

  /** The reachable members except the leader, starting with the one reachable the longest. */
  List<Manager> longestFirst(List<Manager> members) {
    return members.stream()
        .filter(one -> !one.leads() && answers(one))
        .sorted(Comparator.comparingLong(one -> since.getOrDefault(one.id(), Long.MAX_VALUE)))
        .toList();
  }

  private static boolean answers(Manager one) {
    return one.reachability() == Reachability.REACHABLE;
  }
}
