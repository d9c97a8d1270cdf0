package io.skep.protocol;

import io.skep.model.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Asks the agents of nodes; for the leader. */
public interface AgentQuestions {
  /** For a manager without agents: none answers. */
  AgentQuestions NONE = (_, _, _) -> CompletableFuture.completedStage(Optional.empty());

  /** Returns the node's answer; empty if there is none within the limit. Never fails. */
  CompletionStage<Optional<AgentAnswer>> ask(NodeId node, AgentQuestion question, Duration limit);
}
