package io.skep.api.usage;

import io.skep.api.gate.InternalRequest;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.entity.node.Node;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AgentQuestions;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Queries nodes for their resource usage and that of their tasks. Works on any manager: queries go
 * through the leader, which holds the agents' sessions.
 */
public final class UsageQueries {
  private static final String PATH = InternalRequest.PATH_PREFIX + "usage";
  private static final Duration AGENT_TIMEOUT = Duration.ofSeconds(3);

  private record ForwardedQuery(List<NodeId> nodes, AgentQuestion question) {}

  /** The responses by node ID. An agent is the part of Skep that runs tasks on a node. */
  record Answers(Map<String, AgentAnswer> nodes) {}

  private final ManagerGate gate;
  private final Supplier<AgentQuestions> agents;

  public UsageQueries(ManagerGate gate, Supplier<AgentQuestions> agents) {
    this.gate = gate;
    this.agents = agents;
  }

  /** Adds the internal route through which other managers forward queries to the leader. */
  public void addTo(Router.Builder routes) {
    routes.post(PATH, gate.onLeader(this::queryAgents));
  }

  /** Never fails: a node with no report maps to {@link AgentAnswer.Unable}. */
  CompletionStage<Answers> query(List<NodeId> nodes, AgentQuestion question) {
    return InternalRequest.call(
            gate,
            Principal.system("usage"),
            PATH,
            new ForwardedQuery(nodes, question),
            this::queryAgents,
            Answers.class)
        .exceptionally(
            failure -> {
              Map<String, AgentAnswer> unavailable = new TreeMap<>();
              nodes.forEach(
                  node ->
                      unavailable.put(
                          node.value(), new AgentAnswer.Unable(failureReason(failure))));
              return new Answers(unavailable);
            });
  }

  private static String failureReason(Throwable failure) {
    return failure.getCause() instanceof ApiException refusal && refusal.status() == 404
        ? "the leader runs an earlier release"
        : "the leader does not answer";
  }

  private CompletionStage<ApiResponse> queryAgents(ApiRequest request) {
    ForwardedQuery forwarded = InternalRequest.parseBody(request, ForwardedQuery.class);
    SwarmView swarm = gate.activeSwarm().view().current();
    Map<String, AgentAnswer> answers = new ConcurrentHashMap<>();
    return CompletableFuture.allOf(
            forwarded.nodes().stream()
                .map(
                    node ->
                        queryAgent(swarm, node, forwarded.question())
                            .thenAccept(answer -> answers.put(node.value(), answer))
                            .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> InternalRequest.response(new Answers(answers)));
  }

  private CompletionStage<AgentAnswer> queryAgent(
      SwarmView swarm, NodeId id, AgentQuestion question) {
    Node node = swarm.node(id).map(Versioned::value).orElse(null);
    if (node == null || node.isDown()) {
      return unable(node == null ? "it was removed" : "it is down");
    }
    Feature needed = question instanceof AgentQuestion.ReadLoad ? Feature.HOST_LOAD : Feature.USAGE;
    return !node.release().supports(needed)
        ? unable("it runs Skep " + node.release().version() + ", which does not measure this")
        : agents
            .get()
            .ask(id, question, AGENT_TIMEOUT)
            .thenApply(answer -> answer.orElse(new AgentAnswer.Unable("it does not answer")));
  }

  private static CompletionStage<AgentAnswer> unable(String reason) {
    return CompletableFuture.completedStage(new AgentAnswer.Unable(reason));
  }
}
