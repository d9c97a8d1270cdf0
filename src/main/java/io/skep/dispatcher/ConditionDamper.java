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
final class ConditionDamper {
  private static final Duration BEGIN = Duration.ofSeconds(3);
  private static final Duration END = Duration.ofSeconds(5);

  /** How long a condition that the leader observed itself lasts after the last observation. */
  private static final Duration OBSERVED = Duration.ofSeconds(30);

  private static final Comparator<NodeCondition> MOST_SERIOUS_FIRST =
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
  private final Map<Optional<NodeCondition.Type>, RecentFalls> recent = new HashMap<>();

  ConditionDamper(FailureDetectorSettings settings) {
    this.settings = settings;
  }

  /**
   * Adds a condition that the leader has observed to the node's next reports. If several hosts
   * claim the node's identity, the condition keeps naming the first.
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
    Map<Change, Long> before = Objects.requireNonNullElse(pending.remove(id), Map.of());
    Observation observed =
        observations.computeIfPresent(
            id, (_, it) -> now - it.at() < OBSERVED.toNanos() ? it : null);
    if (observed == null && conditions.isEmpty() && node.conditions().isEmpty()) {
      return Optional.empty();
    }
    Map<String, NodeCondition> recorded = byType(node.conditions());
    Map<String, NodeCondition> reported = new HashMap<>(byType(conditions));
    if (observed != null) {
      reported.putAll(byType(List.of(observed.condition())));
    }
    Map<String, NodeCondition> next = new HashMap<>(recorded);
    Set<String> types = new HashSet<>(recorded.keySet());
    types.addAll(reported.keySet());
    for (String type : types) {
      NodeCondition is = reported.get(type);
      // A node that is not ready keeps its conditions, because they may explain its state, and the
      // replacement of its tasks depends on them.
      if (Objects.equals(recorded.get(type), is) || (is == null && !node.isReady())) {
        continue;
      }
      Change change = new Change(type, is != null);
      long since = before.getOrDefault(change, now);
      NodeCondition was = recorded.get(type);
      if (now - since < (was == null ? begin(type) : hold(id, was, now)).toNanos()) {
        pending.computeIfAbsent(id, _ -> new HashMap<>()).put(change, since);
      } else if (is == null) {
        next.remove(type);
      } else if (was != null || next.size() < NodeCondition.MAX_PER_NODE) {
        next.put(type, is);
        recent(is).add(id, now);
      }
    }
    return next.equals(recorded)
        ? Optional.empty()
        : Optional.of(next.values().stream().sorted(MOST_SERIOUS_FIRST).toList());
  }

  /** No delay for a changed address, because connections to the old address are being lost. */
  private static Duration begin(String type) {
    return NodeCondition.Type.ADDRESS_CHANGED.is(type) ? Duration.ZERO : BEGIN;
  }

  private Duration hold(NodeId id, NodeCondition condition, long now) {
    int times = recent(condition).count(id, now);
    return times < 2 ? END : recent(condition).hold(times);
  }

  private RecentFalls recent(NodeCondition condition) {
    return recent.computeIfAbsent(condition.knownType(), _ -> new RecentFalls(settings));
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
