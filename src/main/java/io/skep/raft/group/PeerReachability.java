package io.skep.raft.group;

import io.skep.model.spec.node.Reachability;
import io.skep.raft.Managers.Manager;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Records since when the other managers have been reachable for the leader. The one reachable for
 * the longest time is the best next leader, because it is stable and most likely up to date.
 */
final class PeerReachability {
  private final Map<String, Long> since = new ConcurrentHashMap<>();

  /**
   * Updates the times from the current members.
   *
   * @param time the current time, see {@link System#nanoTime}
   */
  void note(List<Manager> members, long time) {
    var reachable = members.stream().filter(PeerReachability::answers).map(Manager::id).toList();
    since.keySet().retainAll(reachable);
    reachable.forEach(id -> since.putIfAbsent(id, time));
  }

  /**
   * The reachable members except the leader, sorted by how long they have been reachable, the
   * longest first.
   */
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
