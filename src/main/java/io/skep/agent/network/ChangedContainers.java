package io.skep.agent.network;

import io.skep.agent.engine.NetworkEngine.Listed;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds this node's plain containers (those that are not tasks) that have started, stopped or been
 * renamed without the managers knowing. Not thread-safe.
 */
final class ChangedContainers {
  /** A change that the managers have not confirmed after this time is reported again. */
  static final Duration AGAIN = Duration.ofSeconds(5);

  private record Change(TaskEndpoint told, Listed actual) {}

  private Map<Change, Long> due = Map.of();

  /** The changes whose first report is being delayed. */
  private final Set<Change> heldBack = new HashSet<>();

  /** Whether the report of a new container that has not started yet is still to come. */
  boolean holdsBack() {
    return !heldBack.isEmpty();
  }

  /**
   * Returns the containers whose changes should be reported now.
   *
   * @param known this node's plain containers as the managers know them
   * @param present the containers on the engine, by each name under which managers may know them
   */
  Map<TaskEndpoint, Listed> among(
      List<TaskEndpoint> known, Map<String, Listed> present, long nanos) {
    Map<TaskEndpoint, Listed> changed = new HashMap<>();
    Map<Change, Long> next = new HashMap<>();
    long later = nanos + AGAIN.toNanos();
    for (TaskEndpoint told : known) {
      Listed actual = present.get(told.container());
      if (actual == null) {
        continue;
      }
      boolean reported = told.aliases().contains(TaskEndpoint.shortId(actual.id()));
      if (!reported || told.ready() != actual.running() || !told.name().equals(actual.name())) {
        Change change = new Change(told, actual);
        // Delays reporting a new, stopped container: it usually starts soon, and should keep its
        // DNS name in the meantime.
        long time = due.getOrDefault(change, reported || actual.running() ? nanos : later);
        if (nanos - time >= 0) {
          changed.put(told, actual);
          heldBack.remove(change);
          time = later;
        } else if (!due.containsKey(change)) {
          heldBack.add(change);
        }
        next.put(change, time);
      }
    }
    due = next;
    heldBack.retainAll(next.keySet());
    return changed;
  }
}
