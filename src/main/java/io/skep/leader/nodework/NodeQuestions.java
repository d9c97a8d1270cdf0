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
 * Asks nodes for one piece of work, and has the rule for how long a node that gives no answer is
 * asked again. Thread-safe.
 */
public final class NodeQuestions {
  static final String NO_ANSWER = "it does not answer";
  static final String CALLED_OFF = "it was called off";
  static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

  /**
   * For a node that is not ready or has no engine. No task starts there, so little depends on it.
   */
  private static final Duration UNWELL_TIMEOUT = Duration.ofSeconds(8);

  /** For a node that is not connected or refuses: enough to restart, or to find a new leader. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);

  /** For a node that takes questions and is slow to answer, as with a busy engine. */
  private static final Duration SLOW_TIMEOUT = Duration.ofMinutes(2);

  /**
   * What has come of a question.
   *
   * @param answer null if there is none of the question's type
   * @param error why there is none
   * @param isWorthRetrying whether there is none, and the node is still given time
   */
  record Reply<A>(@Nullable A answer, String error, boolean isWorthRetrying) {}

  private final NodeJob job;
  private final AgentQuestions agents;
  private final Feature feature;

  /**
   * When the first of the questions was sent that a node has left unanswered since its last answer.
   */
  private final Map<NodeId, Long> silentSince = new ConcurrentHashMap<>();

  NodeQuestions(NodeJob job, AgentQuestions agents, Feature feature) {
    this.job = job;
    this.agents = agents;
    this.feature = feature;
  }

  /** Asks once, and waits for the reply. */
  <A extends AgentAnswer> Reply<A> ask(
      NodeId node, AgentQuestion.Typed<A> question, Duration timeout) {
    return job.join(send(node, question, timeout));
  }

  /** Asks once, and waits for the reply for as long as it is wanted. */
  <A extends AgentAnswer> Reply<A> ask(
      NodeId node, AgentQuestion.Typed<A> question, Duration timeout, BooleanSupplier wanted) {
    CompletableFuture<Reply<A>> reply = send(node, question, timeout);
    while (!job.await(reply, RETRY_INTERVAL)) {
      if (!wanted.getAsBoolean()) {
        return new Reply<>(null, CALLED_OFF, false);
      }
    }
    return job.join(reply);
  }

  /** Asks once, without waiting. The result never fails. */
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

  /** Returns for how long a node has given no answer; zero if its last reply had one. */
  Duration silence(NodeId node) {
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
    Duration allowed =
        node(id).map(node -> retryTimeout(node, answer == null)).orElse(Duration.ZERO);
    return new Reply<>(null, error, silence(id).compareTo(allowed) < 0);
  }

  private static Duration retryTimeout(Node node, boolean isSlow) {
    if (node.isDown()) {
      return Duration.ZERO;
    }
    if (!node.isReady() || node.condition(NodeCondition.Type.ENGINE_UNAVAILABLE).isPresent()) {
      return UNWELL_TIMEOUT;
    }
    return isSlow ? SLOW_TIMEOUT : CONNECT_TIMEOUT;
  }

  private Optional<Node> node(NodeId id) {
    return job.view().node(id).map(Versioned::value);
  }
}
