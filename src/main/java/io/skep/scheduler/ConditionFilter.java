package io.skep.scheduler;

import io.skep.model.spec.node.NodeCondition;
import io.skep.state.BlockedNodes;
import java.util.List;
import java.util.stream.Collectors;

/** Accepts nodes without a condition (a reported fault, such as a full disk) that blocks tasks. */
record ConditionFilter(boolean usesNetworks) implements Filter {
  private static final int MAX_NODES_IN_MESSAGE = 3;

  static ConditionFilter of(TaskGroup group) {
    return new ConditionFilter(BlockedNodes.usesNetworks(group.spec(), group.endpoint()));
  }

  @Override
  public String name() {
    return "conditions";
  }

  @Override
  public boolean isRelevant() { // to every group of tasks
    return true;
  }

  @Override
  public boolean check(NodeInfo node) {
    return node.blockingCondition(usesNetworks).isEmpty();
  }

  /** Stricter than {@link #check}, which tolerates a condition that most nodes share. */
  boolean isHealthy(NodeInfo node) {
    return node.node().conditions().isEmpty()
        || BlockedNodes.preventingStart(node.node(), usesNetworks).findAny().isEmpty();
  }

  @Override
  public String explain(NodeInfo node) {
    return node.blockingCondition(usesNetworks).map(NodeCondition::summary).orElse("");
  }

  @Override
  public String explain(int nodes) {
    return Filter.onNodes("a condition", nodes);
  }

  @Override
  public String explain(List<NodeInfo> refused) {
    return refused.size() > MAX_NODES_IN_MESSAGE
        ? explain(refused.size()) + ", see skep health"
        : refused.stream()
            .map(node -> explain(node) + " on " + node.constraintFacts().hostname())
            .collect(Collectors.joining(", "));
  }
}
