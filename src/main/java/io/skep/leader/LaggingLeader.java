package io.skep.leader;

import io.skep.raft.Managers.Manager;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a newly elected leader hands the leadership to another manager. Raft elects any
 * manager that has the whole log, but a manager accepts no write until it has applied that log to
 * its in-memory state. Thread-safe.
 */
public final class LaggingLeader {
  /** Applying this many events takes about as long as a leadership transfer. */
  private static final long MAX_UNAPPLIED_EVENTS = 50_000;

  /** Limits the transfers, because one manager must keep the leadership even if all lag. */
  private static final int MAX_TRANSFERS = 2;

  private final Set<String> triedSuccessors = new HashSet<>();

  /** Picks a new leader's ID among the responding managers (best first); empty to keep leading. */
  public synchronized Optional<String> chooseSuccessor(
      long unappliedEvents, List<Manager> successors) {
    if (unappliedEvents <= MAX_UNAPPLIED_EVENTS) {
      triedSuccessors.clear();
      return Optional.empty();
    }
    Optional<String> next =
        successors.stream()
            .map(Manager::id)
            .filter(id -> triedSuccessors.size() < MAX_TRANSFERS && !triedSuccessors.contains(id))
            .findFirst();
    next.ifPresent(triedSuccessors::add);
    return next;
  }
}
