package io.skep.api.usage;

import io.skep.api.gate.Gate;
import io.skep.api.gate.InternalRequest;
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
public final class UsageQuestions {
  private static final String PATH = InternalRequest.PREFIX + "usage";
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  private record Asked(List<NodeId> nodes, AgentQuestion question) {}

  /** The agents' responses, by node ID. */
  record Answers(Map<String, AgentAnswer> nodes) {}

  private final Gate gate;
  private final Supplier<AgentQuestions> agents;

  public UsageQuestions(Gate gate, Supplier<AgentQuestions> agents) {
    this.gate = gate;
    this.agents = agents;
  }

  /** Adds the internal route through which other managers forward queries to the leader. */
  public void addTo(Router.Builder routes) {
    routes.post(PATH, gate.leading(this::askAgents));
  }

  /** Queries the nodes. Never fails: a node with no report maps to {@link AgentAnswer.Unable}. */
  CompletionStage<Answers> ask(List<NodeId> nodes, AgentQuestion question) {
    return InternalRequest.ask(
            gate,
            Principal.system("usage"),
            PATH,
            new Asked(nodes, question),
            this::askAgents,
            Answers.class)
        .exceptionally(
            failure -> {
              Map<String, AgentAnswer> none = new TreeMap<>();
              nodes.forEach(node -> none.put(node.value(), new AgentAnswer.Unable(words(failure))));
              return new Answers(none);
            });
  }

  private static String words(Throwable failure) {
    return failure.getCause() instanceof ApiException refusal && refusal.status() == 404
        ? "the leader runs an earlier release"
        : "the leader does not answer";
  }

  private CompletionStage<ApiResponse> askAgents(ApiRequest request) {
    Asked asked = InternalRequest.read(request, Asked.class);
    SwarmView view = gate.manager().view().current();
    Map<String, AgentAnswer> answers = new ConcurrentHashMap<>();
    return CompletableFuture.allOf(
            asked.nodes().stream()
                .map(
                    node ->
                        askAgent(view, node, asked.question())
                            .thenAccept(answer -> answers.put(node.value(), answer))
                            .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> InternalRequest.answer(new Answers(answers)));
  }

  private CompletionStage<AgentAnswer> askAgent(SwarmView view, NodeId id, AgentQuestion question) {
    Node node = view.node(id).map(Versioned::value).orElse(null);
    if (node == null || node.isDown()) {
      return unable(node == null ? "it was removed" : "it is down");
    }
    Feature needed = question instanceof AgentQuestion.ReadLoad ? Feature.HOST_LOAD : Feature.USAGE;
    return !node.release().supports(needed)
        ? unable("it runs Skep " + node.release().version() + ", which does not measure this")
        : agents
            .get()
            .ask(id, question, PATIENCE)
            .thenApply(answer -> answer.orElse(new AgentAnswer.Unable("it does not answer")));
  }

  private static CompletionStage<AgentAnswer> unable(String reason) {
    return CompletableFuture.completedStage(new AgentAnswer.Unable(reason));
  }
}
