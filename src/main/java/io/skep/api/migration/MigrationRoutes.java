package io.skep.api.migration;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.inventory.NodeInventories;
import io.skep.entity.node.Node;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.inventory.Inventories;
import io.skep.model.inventory.InventoryQuery;
import io.skep.model.spec.node.NodeDescription;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/**
 * Routes for a migration from Docker Swarm. {@code find-data} reports which nodes have the given
 * "sources" (volumes and host paths). {@code finish} makes the nodes discard their copy of Docker
 * Swarm's state, after which they cannot go back to it.
 */
public record MigrationRoutes(ManagerGate gate) {
  private static final Duration AGENT_TIMEOUT = Duration.ofSeconds(15);

  /** The hosts that have each source; {@code silent} ones did not respond or run an old release. */
  private record Found(Map<String, List<String>> hosts, List<String> silent) {}

  /** The hosts that still have their copy of Docker Swarm's state, each with the reason. */
  private record Finished(Map<String, String> unfinished) {}

  public void addTo(Router.Builder routes) {
    routes
        // not forwarded to the leader
        .post("/skep/v1/migration/find-data", gate.onThisNode(this::find))
        .post("/skep/v1/migration/finish", gate.onLeader(this::finish));
  }

  private CompletionStage<ApiResponse> find(ApiRequest request) {
    JsonNode sourcesJson = request.json().path("sources");
    if (!sourcesJson.isArray() || !sourcesJson.valueStream().allMatch(JsonNode::isTextual)) {
      throw new ApiException(
          400,
          "sources: "
              + sourcesJson.getNodeType()
              + " (expected: a list of volumes and host paths)");
    }
    List<String> sources = sourcesJson.valueStream().map(JsonNode::asText).toList();
    InventoryQuery query = InventoryQuery.ofSources(sources);
    return new NodeInventories(gate)
        .ask(request.principal(), query)
        .thenApply(answers -> ApiResponse.json(200, hostsBySource(sources, answers)));
  }

  private Found hostsBySource(List<String> sources, Inventories answers) {
    SwarmView view = gate.activeSwarm().view().current();
    Map<String, List<String>> hosts = new TreeMap<>();
    sources.forEach(
        source -> hosts.put(source, hostnames(view, answers.nodesWith(source).stream())));
    return new Found(
        hosts,
        hostnames(
            view,
            Stream.concat(
                answers.unresponsive().keySet().stream(), answers.unsupported().stream())));
  }

  private CompletionStage<ApiResponse> finish(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    SwarmView view = swarm.view().current();
    Map<String, String> unfinished = new ConcurrentSkipListMap<>();
    return CompletableFuture.allOf(
            view.nodes().entrySet().stream()
                .filter(node -> node.getValue().value().release().supports(Feature.MIGRATION))
                .map(
                    node ->
                        finish(swarm, node.getKey(), node.getValue().value())
                            .thenAccept(
                                answer -> {
                                  if (answer instanceof AgentAnswer.Unable(String reason)) {
                                    unfinished.put(hostname(view, node.getKey()), reason);
                                  }
                                })
                            .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> ApiResponse.json(200, new Finished(unfinished)));
  }

  private static CompletionStage<AgentAnswer> finish(ActiveSwarm swarm, NodeId id, Node node) {
    return node.isDown()
        ? CompletableFuture.completedStage(new AgentAnswer.Unable("it is down"))
        : swarm
            .agents()
            .ask(id, new AgentQuestion.FinishMigration(), AGENT_TIMEOUT)
            .thenApply(answer -> answer.orElse(new AgentAnswer.Unable("it does not answer")));
  }

  private static List<String> hostnames(SwarmView view, Stream<NodeId> nodes) {
    return nodes.map(id -> hostname(view, id)).sorted().toList();
  }

  private static String hostname(SwarmView view, NodeId id) {
    return view.node(id)
        .flatMap(node -> Optional.ofNullable(node.value().description()))
        .map(NodeDescription::hostname)
        .orElse(id.value());
  }
}
