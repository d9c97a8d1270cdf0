package io.skep.agent;

import io.skep.model.spec.node.NodeCondition;
import java.util.List;
import java.util.Optional;

/** The conditions of a node, as its agent and the rest of its daemon tell them to each other. */
public interface HostCheck {
  /** Finds those of the host, without that of the engine. May block. */
  List<NodeCondition> find();

  /** The agent has begun to refuse the orders of its leader, or has ceased to. */
  default void refusesLeader(Optional<NodeCondition> why) {}
}
