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
 * Finds the plain containers of this node that have started, stopped or got another name without
 * the managers knowing. Not thread-safe.
 */
final class ChangedContainers {
  /** After this time, a change that the managers have not confirmed is reported again. */
  static final Duration AGAIN = Duration.ofSeconds(5);

  private record Change(TaskEndpoint told, Listed actual) {}

  private Map<Change, Long> due = Map.of();

  /** Those that have not been reported at all. */
  private final Set<Change> heldBack = new HashSet<>();

  /** Whether a new container has not started yet, and will be reported in a few seconds. */
  boolean holdsBack() {
    return !heldBack.isEmpty();
  }

  /**
   * Returns those to report now.
   *
   * @param present the containers on the engine, by id and key
   * @param nanos the present time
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
        // A new container is usually about to start, and should not lose its name in between.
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
