package io.skep.multijvm.careless;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Checks that no step removes the newest copy of a database whose rows are still wanted. */
final class CopyLaws {
  private final Swarm swarm;
  private final Ledger ledger;
  private final Map<Long, Copy> newest = new HashMap<>();
  private List<Copy> before = List.of();
  private long currentDatabase;

  CopyLaws(Swarm swarm, Ledger ledger) {
    this.swarm = swarm;
    this.ledger = ledger;
  }

  /** Returns the copy on which the slot last ran or to which it was moved, if that still exists. */
  Optional<Copy> current() {
    return Optional.ofNullable(newest.get(currentDatabase));
  }

  void runsOn(Copy copy) {
    currentDatabase = copy.database();
    newest.put(currentDatabase, copy);
  }

  /**
   * Compares the volumes with those after the previous step.
   *
   * @param mayRemove the copies that the step was allowed to remove
   * @param law the law that any other removal breaks
   * @return whether a wanted copy is gone
   */
  boolean check(Predicate<Copy> mayRemove, Law law) {
    List<Copy> now = swarm.copies();
    boolean removed = false;
    for (Copy copy : List.copyOf(newest.values())) {
      if (now.contains(copy)) {
        continue;
      }
      newest.remove(copy.database());
      Optional<Copy> successor = successor(copy, now);
      successor.ifPresent(moved -> newest.put(moved.database(), moved));
      if (successor.isEmpty() && ledger.hasRowsOf(copy.database())) {
        if (!mayRemove.test(copy)) {
          throw law.broken(copy + " is gone; the databases that are left: " + now);
        }
        removed = true;
      }
    }
    before = now;
    return removed;
  }

  /** Returns a copy of the same database that the step has made, preferably under the same name. */
  private Optional<Copy> successor(Copy gone, List<Copy> now) {
    return now.stream()
        .filter(copy -> copy.database() == gone.database() && !before.contains(copy))
        .max(Comparator.comparing(copy -> copy.volume().equals(gone.volume())));
  }
}
