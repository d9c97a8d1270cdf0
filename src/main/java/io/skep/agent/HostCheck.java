package io.skep.agent;

import io.skep.model.spec.node.NodeCondition;
import io.skep.protocol.AgentAnswer;
import java.util.List;
import java.util.Optional;

/** The conditions of a node, as its agent and the rest of its daemon tell them to each other. */
public interface HostCheck {
  /** Finds those of the host, without that of the engine. May block. */
  List<NodeCondition> find();

  /** Measures the host's load, memory and disks. May block. */
  default AgentAnswer load() throws InterruptedException {
    return new AgentAnswer.Unable("it does not measure its host");
  }

  /** The agent has begun to refuse the orders of its leader, or has ceased to. */
  default void refusesLeader(Optional<NodeCondition> why) {}
}
