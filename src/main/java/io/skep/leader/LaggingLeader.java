package io.skep.leader;

import io.skep.raft.Managers.Manager;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a manager that was just elected passes the leadership on. Raft elects any manager
 * that has the log, but one that is still reading it accepts no write until it is done.
 * Thread-safe.
 */
public final class LaggingLeader {
  /** Reading so many events takes about as long as a change of the leader. */
  private static final long MOST_UNREAD = 50_000;

  /** If all managers lag, one of them must keep the leadership. */
  private static final int MOST_OFFERS = 2;

  private final Set<String> offered = new HashSet<>();

  /**
   * Returns the manager that is to lead instead; empty if this one leads.
   *
   * @param unread how many events of its log this manager's view lacks
   * @param successors the other managers that respond, the best first
   */
  public synchronized Optional<String> elected(long unread, List<Manager> successors) {
    if (unread <= MOST_UNREAD) {
      offered.clear();
      return Optional.empty();
    }
    Optional<String> next =
        successors.stream()
            .map(Manager::id)
            .filter(id -> offered.size() < MOST_OFFERS && !offered.contains(id))
            .findFirst();
    next.ifPresent(offered::add);
    return next;
  }
}
