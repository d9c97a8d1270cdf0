package io.skep.agent.network.state;

import io.skep.agent.engine.NetworkEngine.ListedContainer;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds this node's standalone containers (those that are not tasks) that have started, stopped or
 * been renamed without the managers knowing. Not thread-safe.
 */
final class ChangedContainers {
  /** A change that the managers have not confirmed after this time is reported again. */
  static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

  private record Change(TaskEndpoint expected, ListedContainer actual) {}

  private Map<Change, Long> reportAtNanos = Map.of();

  /** The changes whose first report is being delayed. */
  private final Set<Change> delayed = new HashSet<>();

  /** Whether the report of a new container that has not started yet is still to come. */
  boolean hasDelayedReport() {
    return !delayed.isEmpty();
  }

  /**
   * Returns the changed containers to report now. {@code known} is what the managers know; {@code
   * current} has the engine's containers, by each name under which managers may know them.
   */
  Map<TaskEndpoint, ListedContainer> findChanged(
      List<TaskEndpoint> known, Map<String, ListedContainer> current, long nowNanos) {
    Map<TaskEndpoint, ListedContainer> changed = new HashMap<>();
    Map<Change, Long> next = new HashMap<>();
    long nextReport = nowNanos + REPORT_INTERVAL.toNanos();
    for (TaskEndpoint expected : known) {
      ListedContainer actual = current.get(expected.container());
      if (actual == null) {
        continue;
      }
      // The managers list a container's short ID among its DNS aliases.
      boolean idIsKnown = expected.aliases().contains(TaskEndpoint.shortId(actual.id()));
      if (!idIsKnown
          || expected.ready() != actual.running()
          || !expected.name().equals(actual.name())) {
        Change change = new Change(expected, actual);
        // Delays reporting a new, stopped container: it usually starts soon, and should keep its
        // DNS name in the meantime.
        long time =
            reportAtNanos.getOrDefault(
                change, idIsKnown || actual.running() ? nowNanos : nextReport);
        if (nowNanos - time >= 0) {
          changed.put(expected, actual);
          delayed.remove(change);
          time = nextReport;
        } else if (!reportAtNanos.containsKey(change)) {
          delayed.add(change);
        }
        next.put(change, time);
      }
    }
    reportAtNanos = next;
    delayed.retainAll(next.keySet());
    return changed;
  }
}
