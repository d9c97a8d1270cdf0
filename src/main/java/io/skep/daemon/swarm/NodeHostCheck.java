package io.skep.daemon.swarm;

import io.skep.agent.HostCheck;
import io.skep.model.spec.node.NodeCondition;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Checks the host for the agent, and keeps why that refuses its leader, for {@code docker info}.
 */
final class NodeHostCheck implements HostCheck {
  private final Supplier<List<NodeCondition>> conditions;
  private volatile Optional<NodeCondition> refusal = Optional.empty();

  NodeHostCheck(Supplier<List<NodeCondition>> conditions) {
    this.conditions = conditions;
  }

  @Override
  public List<NodeCondition> find() {
    return conditions.get();
  }

  @Override
  public void refusesLeader(Optional<NodeCondition> why) {
    refusal = why;
  }

  Optional<String> refusal() {
    return refusal.map(NodeCondition::message);
  }
}
