package io.skep.agent.host;

import io.skep.model.spec.node.NodeCondition;
import io.skep.protocol.AgentAnswer;
import java.util.List;
import java.util.Optional;

/** Lets the agent query its host's health, and tell the Skep daemon when it rejects the leader. */
public interface HostCheck {
  /** Returns the host's problems, such as a full disk, but not the Docker Engine's. May block. */
  List<NodeCondition> findConditions();

  /** Measures the host's load, memory and disks. May block. */
  default AgentAnswer measureLoad() throws InterruptedException {
    return new AgentAnswer.Unable("it does not measure its host");
  }

  /** Called when the agent starts to reject its leader, and with empty when it accepts it again. */
  default void onLeaderRejected(Optional<NodeCondition> condition) {}
}
