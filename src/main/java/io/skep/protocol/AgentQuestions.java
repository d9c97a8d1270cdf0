package io.skep.protocol;

import io.skep.model.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Sends the leader's requests to the agents of nodes. */
public interface AgentQuestions {
  AgentQuestions NONE = (_, _, _) -> CompletableFuture.completedStage(Optional.empty());

  /** Returns the node's response; empty if none arrives within the timeout. Never fails. */
  CompletionStage<Optional<AgentAnswer>> ask(NodeId node, AgentQuestion question, Duration timeout);
}
