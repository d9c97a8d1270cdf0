package io.skep.api.inventory;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.InternalRequest;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.inventory.Inventories;
import io.skep.model.inventory.Inventory;
import io.skep.model.inventory.InventoryQuery;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Collects from all nodes which volumes, directories, containers and ports they have. Works on any
 * manager, through the leader, which has the sessions with the nodes' agents. The caller must have
 * authorized its client to see the results.
 */
public record NodeInventories(ManagerGate gate) {
  private static final String PATH = InternalRequest.PATH_PREFIX + "inventory";
  private static final Duration AGENT_TIMEOUT = Duration.ofSeconds(15);
  private static final int MAX_RETRIES = 6;
  private static final Executor AFTER_RETRY_DELAY =
      CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS);

  /** The answers by node id. Nodes whose release does not support the query have no entry. */
  private record Answers(Map<String, AgentAnswer> nodes) {}

  /** Adds the internal route through which other managers query the leader. */
  public void addTo(Router.Builder routes) {
    routes.post(PATH, gate.onLeader(this::askAgents));
  }

  /** Fails with {@link ApiException} if the query is too large or there is no leader. */
  public CompletionStage<Inventories> ask(Principal principal, InventoryQuery query) {
    if (query.hasNoCriteria()) {
      return CompletableFuture.completedStage(Inventories.NONE);
    }
    if (query.checkSize().isPresent()) {
      return CompletableFuture.failedStage(new ApiException(400, query.checkSize().get()));
    }
    Set<NodeId> nodes = Set.copyOf(gate.activeSwarm().view().current().nodes().keySet());
    return InternalRequest.call(gate, principal, PATH, query, this::askAgents, Answers.class)
        .exceptionally(
            failure -> {
              if (failure.getCause() instanceof ApiException refusal && refusal.status() == 404) {
                return new Answers(Map.of()); // An older leader lacks the route.
              }
              throw failure instanceof CompletionException it
                  ? it
                  : new CompletionException(failure);
            })
        .thenApply(answers -> classify(nodes, answers));
  }

  private static Inventories classify(Set<NodeId> nodes, Answers answers) {
    Map<NodeId, Inventory> found = new HashMap<>();
    Map<NodeId, String> failed = new HashMap<>();
    Set<NodeId> unsupported = new HashSet<>();
    for (NodeId node : nodes) {
      switch (answers.nodes().get(node.value())) {
        case AgentAnswer.Found(Inventory inventory) -> found.put(node, inventory);
        case AgentAnswer.Unable(String reason) -> failed.put(node, reason);
        case null, default -> unsupported.add(node);
      }
    }
    return new Inventories(found, failed, unsupported);
  }

  private CompletionStage<ApiResponse> askAgents(ApiRequest request) {
    AgentQuestion question =
        new AgentQuestion.ReadInventory(InternalRequest.parseBody(request, InventoryQuery.class));
    SwarmView view = gate.activeSwarm().view().current();
    Map<String, AgentAnswer> answers = new ConcurrentHashMap<>();
    return CompletableFuture.allOf(
            view.nodes().entrySet().stream()
                .filter(node -> node.getValue().value().release().supports(Feature.INVENTORY))
                .map(
                    node ->
                        askAgent(gate.activeSwarm(), node.getKey(), question, AGENT_TIMEOUT)
                            .thenAccept(answer -> answers.put(node.getKey().value(), answer))
                            .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> InternalRequest.response(new Answers(answers)));
  }

  /**
   * Queries one node, from the leader. Retries while the node is not connected, because a healthy
   * node may not have found a new leader yet.
   */
  public static CompletionStage<AgentAnswer> askAgent(
      ActiveSwarm swarm, NodeId id, AgentQuestion question, Duration timeout) {
    return swarm.view().current().node(id).filter(node -> !node.value().isDown()).isEmpty()
        ? CompletableFuture.completedStage(new AgentAnswer.Unable("it is down"))
        : askAgent(() -> swarm.agents().ask(id, question, timeout), MAX_RETRIES);
  }

  private static CompletionStage<AgentAnswer> askAgent(
      Supplier<CompletionStage<Optional<AgentAnswer>>> attempt, int retries) {
    return attempt
        .get()
        .thenCompose(
            answer ->
                retries > 0 && answer.equals(Optional.of(AgentAnswer.Unable.NOT_CONNECTED))
                    ? CompletableFuture.runAsync(() -> {}, AFTER_RETRY_DELAY)
                        .thenCompose(_ -> askAgent(attempt, retries - 1))
                    : CompletableFuture.completedStage(
                        answer.orElse(new AgentAnswer.Unable("it does not answer"))));
  }
}
