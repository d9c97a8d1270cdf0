package io.skep.leader.nodework;

import io.skep.entity.node.Node;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeCondition;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AgentQuestions;
import io.skep.state.Versioned;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of one background job of the leader to the agents of nodes, and decides for
 * how long a node that does not answer is worth retrying. Thread-safe.
 */
public final class NodeClient {
  static final String NO_ANSWER = "it does not answer";
  static final String CANCELLED = "it was cancelled";
  static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

  /** For a node that is not ready or has no engine. Short, because no task starts there. */
  private static final Duration UNHEALTHY_TIMEOUT = Duration.ofSeconds(8);

  /** For a node that is disconnected or refuses: enough for a restart or a leader change. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);

  /** For a node that accepts requests but is slow to answer, as with a busy engine. */
  private static final Duration SLOW_TIMEOUT = Duration.ofMinutes(2);

  /** The outcome of a request: an answer of the expected type, or else an error text. */
  record Reply<A>(@Nullable A answer, String error, boolean isWorthRetrying) {}

  private final NodeJob job;
  private final AgentQuestions agents;
  private final Feature feature; // what the node's release must support

  /** Per node, the nanoTime of the first unanswered request since the node's last answer. */
  private final Map<NodeId, Long> silentSince = new ConcurrentHashMap<>();

  NodeClient(NodeJob job, AgentQuestions agents, Feature feature) {
    this.job = job;
    this.agents = agents;
    this.feature = feature;
  }

  /** Sends the request once, and waits for the reply. */
  <A extends AgentAnswer> Reply<A> ask(
      NodeId node, AgentQuestion.Typed<A> question, Duration timeout) {
    return job.join(send(node, question, timeout));
  }

  /** Sends the request once, and waits for the reply while {@code isNeeded} returns true. */
  <A extends AgentAnswer> Reply<A> ask(
      NodeId node, AgentQuestion.Typed<A> question, Duration timeout, BooleanSupplier isNeeded) {
    CompletableFuture<Reply<A>> reply = send(node, question, timeout);
    while (!job.await(reply, RETRY_INTERVAL)) {
      if (!isNeeded.getAsBoolean()) {
        return new Reply<>(null, CANCELLED, false);
      }
    }
    return job.join(reply);
  }

  /** Sends the request once, without waiting. The future never completes exceptionally. */
  <A extends AgentAnswer> CompletableFuture<Reply<A>> send(
      NodeId id, AgentQuestion.Typed<A> question, Duration timeout) {
    if (node(id)
        .filter(it -> it.description() != null && !it.release().supports(feature))
        .isPresent()) {
      return CompletableFuture.completedFuture(new Reply<>(null, "its daemon is too old", false));
    }
    long sentAt = job.nanoTime();
    return agents
        .ask(id, question, timeout)
        .thenApply(answer -> reply(id, question, answer.orElse(null), sentAt))
        .toCompletableFuture();
  }

  /** Returns for how long the node has not answered; zero if it answered its last request. */
  Duration silentFor(NodeId node) {
    Long since = silentSince.get(node);
    return since == null ? Duration.ZERO : Duration.ofNanos(job.nanoTime() - since);
  }

  private <A extends AgentAnswer> Reply<A> reply(
      NodeId id, AgentQuestion.Typed<A> question, @Nullable AgentAnswer answer, long sentAt) {
    if (question.answerType().isInstance(answer)) {
      silentSince.remove(id);
      return new Reply<>(question.answerType().cast(answer), "", false);
    }
    silentSince.putIfAbsent(id, sentAt);
    String error =
        switch (answer) {
          case null -> NO_ANSWER;
          case AgentAnswer.Unable(String reason) when !reason.isEmpty() -> reason;
          default -> "it gives no usable answer";
        };
    // A retry is worthwhile until the node has been silent for its timeout.
    Duration retryFor =
        node(id).map(node -> retryTimeout(node, answer == null)).orElse(Duration.ZERO);
    return new Reply<>(null, error, silentFor(id).compareTo(retryFor) < 0);
  }

  private static Duration retryTimeout(Node node, boolean isSlow) {
    if (node.isDown()) {
      return Duration.ZERO;
    }
    if (!node.isReady() || node.condition(NodeCondition.Type.ENGINE_UNAVAILABLE).isPresent()) {
      return UNHEALTHY_TIMEOUT;
    }
    return isSlow ? SLOW_TIMEOUT : CONNECT_TIMEOUT;
  }

  private Optional<Node> node(NodeId id) {
    return job.view().node(id).map(Versioned::value);
  }
}
