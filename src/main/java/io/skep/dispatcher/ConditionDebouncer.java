package io.skep.dispatcher;

import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeCondition;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Debounces the conditions (faults such as a full disk) that nodes report, before they are stored
 * as events. A condition is stored after it has been reported for three seconds. It is cleared or
 * changed after five; that delay grows for a node whose conditions keep changing. Times are
 * nanoseconds of a monotonic clock. Not thread-safe.
 */
final class ConditionDebouncer {
  private static final Duration SET_DELAY = Duration.ofSeconds(3);
  private static final Duration CLEAR_DELAY = Duration.ofSeconds(5);

  /** How long a condition that the leader observed itself lasts after the last observation. */
  private static final Duration OBSERVATION_TTL = Duration.ofSeconds(30);

  private static final Comparator<NodeCondition> BY_SEVERITY =
      Comparator.comparing(
              (NodeCondition each) -> each.knownType().map(Enum::ordinal).orElse(Integer.MAX_VALUE))
          .thenComparing(NodeCondition::type);

  /** A difference between the stored and the reported conditions. */
  private record Change(String type, boolean isReported) {}

  /** Per node, since when each difference has persisted without a break. */
  private final Map<NodeId, Map<Change, Long>> pending = new HashMap<>();

  private record Observation(NodeCondition condition, long at) {}

  private final Map<NodeId, Observation> observations = new HashMap<>();
  private final FailureDetectorSettings settings;

  /** How often each type was set or changed recently; all unknown types share one counter. */
  private final Map<Optional<NodeCondition.Type>, FlapHistory> recentChanges = new HashMap<>();

  ConditionDebouncer(FailureDetectorSettings settings) {
    this.settings = settings;
  }

  /**
   * Adds a condition that the leader has observed to the node's next reports. If several other
   * hosts use the node's identity, the condition keeps the address of the first.
   */
  void observe(NodeId id, NodeCondition condition, long now) {
    observations.merge(
        id,
        new Observation(condition, now),
        (old, next) -> Objects.equals(old.condition().address(), condition.address()) ? next : old);
  }

  /** Processes a report; returns the conditions to store now, or empty if no change is due. */
  Optional<List<NodeCondition>> report(
      NodeId id, Node node, List<NodeCondition> conditions, long now) {
    Map<Change, Long> previouslyPending = Objects.requireNonNullElse(pending.remove(id), Map.of());
    Observation observed =
        observations.computeIfPresent(
            id, (_, it) -> now - it.at() < OBSERVATION_TTL.toNanos() ? it : null);
    if (observed == null && conditions.isEmpty() && node.conditions().isEmpty()) {
      return Optional.empty();
    }
    Map<String, NodeCondition> stored = byType(node.conditions());
    Map<String, NodeCondition> reported = new HashMap<>(byType(conditions));
    if (observed != null) {
      reported.putAll(byType(List.of(observed.condition())));
    }
    Map<String, NodeCondition> next = new HashMap<>(stored);
    Set<String> types = new HashSet<>(stored.keySet());
    types.addAll(reported.keySet());
    for (String type : types) {
      NodeCondition reportedCondition = reported.get(type);
      // A node that is not ready keeps its conditions, because they may explain its state, and the
      // replacement of its tasks depends on them.
      if (Objects.equals(stored.get(type), reportedCondition)
          || (reportedCondition == null && !node.isReady())) {
        continue;
      }
      Change change = new Change(type, reportedCondition != null);
      long since = previouslyPending.getOrDefault(change, now);
      NodeCondition storedCondition = stored.get(type);
      if (now - since
          < (storedCondition == null ? setDelay(type) : changeDelay(id, storedCondition, now))
              .toNanos()) {
        pending.computeIfAbsent(id, _ -> new HashMap<>()).put(change, since);
      } else if (reportedCondition == null) {
        next.remove(type);
      } else if (storedCondition != null || next.size() < NodeCondition.MAX_PER_NODE) {
        next.put(type, reportedCondition);
        recentChanges(reportedCondition).add(id, now);
      }
    }
    return next.equals(stored)
        ? Optional.empty()
        : Optional.of(next.values().stream().sorted(BY_SEVERITY).toList());
  }

  /** No delay for a changed address, because connections to the old address are being lost. */
  private static Duration setDelay(String type) {
    return NodeCondition.Type.ADDRESS_CHANGED.is(type) ? Duration.ZERO : SET_DELAY;
  }

  private Duration changeDelay(NodeId id, NodeCondition condition, long now) {
    int changes = recentChanges(condition).count(id, now);
    return changes < 2 ? CLEAR_DELAY : recentChanges(condition).backoff(changes);
  }

  private FlapHistory recentChanges(NodeCondition condition) {
    return recentChanges.computeIfAbsent(condition.knownType(), _ -> new FlapHistory(settings));
  }

  private static Map<String, NodeCondition> byType(List<NodeCondition> conditions) {
    return conditions.stream()
        .collect(
            Collectors.toMap(
                NodeCondition::type, each -> each.withSince(null), (first, second) -> first));
  }

  void forget(NodeId id) {
    pending.remove(id);
    observations.remove(id);
  }
}
