package io.skep.audit.history;

import io.skep.model.spec.node.NodeCondition;
import java.util.List;
import java.util.stream.Collectors;

/** Describes a change of a node's conditions (health problems) for {@link EventSummary}. */
final class ConditionSummary {
  private ConditionSummary() {}

  static String describeConditions(List<NodeCondition> conditions) {
    return conditions.isEmpty()
        ? "healthy"
        : conditions.stream().map(NodeCondition::summary).collect(Collectors.joining(", "));
  }

  static String newMessages(List<NodeCondition> before, List<NodeCondition> after) {
    return after.stream()
        .map(NodeCondition::message)
        .filter(message -> before.stream().noneMatch(old -> old.message().equals(message)))
        .collect(Collectors.joining(" "));
  }
}
