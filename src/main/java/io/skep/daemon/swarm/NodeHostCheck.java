package io.skep.daemon.swarm;

import io.skep.agent.host.HostCheck;
import io.skep.agent.usage.HostMeter;
import io.skep.diagnosis.conditions.ExaminedNode;
import io.skep.model.spec.node.NodeCondition;
import io.skep.protocol.AgentAnswer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Gives the agent the host's load and conditions (faults such as a full disk). Also remembers why
 * the agent rejects its leader, if it does, for {@code docker info}.
 */
final class NodeHostCheck implements HostCheck {
  private final Supplier<List<NodeCondition>> conditions;
  private volatile Optional<NodeCondition> leaderRejection = Optional.empty();
  private final Supplier<ExaminedNode> node;
  private final HostMeter meter = new HostMeter(Path.of("/proc"));

  NodeHostCheck(Supplier<List<NodeCondition>> conditions, Supplier<ExaminedNode> node) {
    this.conditions = conditions;
    this.node = node;
  }

  @Override
  public AgentAnswer measureLoad() throws InterruptedException {
    ExaminedNode examined = node.get();
    return meter.read(
        Stream.concat(examined.engineDirectories().stream(), Stream.of(examined.dataDirectory()))
            .toList());
  }

  @Override
  public List<NodeCondition> findConditions() {
    return conditions.get();
  }

  @Override
  public void onLeaderRejected(Optional<NodeCondition> reason) {
    leaderRejection = reason;
  }

  Optional<String> leaderRejection() {
    return leaderRejection.map(NodeCondition::message);
  }
}
