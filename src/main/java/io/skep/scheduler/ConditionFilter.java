package io.skep.scheduler;

import io.skep.model.spec.node.NodeCondition;
import io.skep.state.SickNodes;
import java.util.List;
import java.util.stream.Collectors;

/** Accepts nodes that no condition keeps from starting the tasks. */
record ConditionFilter(boolean usesNetworks) implements Filter {
  private static final int MAX_NAMED = 3;

  static ConditionFilter of(TaskGroup group) {
    return new ConditionFilter(SickNodes.usesNetworks(group.spec(), group.endpoint()));
  }

  @Override
  public String name() {
    return "conditions";
  }

  @Override
  public boolean applies() {
    return true;
  }

  @Override
  public boolean check(NodeInfo node) {
    return node.blockingCondition(usesNetworks).isEmpty();
  }

  /** Whether the node lacks even the conditions that most nodes share, and that pass the check. */
  boolean isHealthy(NodeInfo node) {
    return node.node().conditions().isEmpty()
        || SickNodes.hindering(node.node(), usesNetworks).findAny().isEmpty();
  }

  @Override
  public String explain(NodeInfo node) {
    return node.blockingCondition(usesNetworks).map(NodeCondition::summary).orElse("");
  }

  @Override
  public String explain(int nodes) {
    return Filter.on("a condition", nodes);
  }

  @Override
  public String explain(List<NodeInfo> refused) {
    return refused.size() > MAX_NAMED
        ? explain(refused.size()) + ", see skep health"
        : refused.stream()
            .map(node -> explain(node) + " on " + node.facts().hostname())
            .collect(Collectors.joining(", "));
  }
}
