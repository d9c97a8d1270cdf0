package io.skep.api.usage;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.AsOf;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.audit.history.EntityEvents;
import io.skep.audit.history.NodeOutage;
import io.skep.model.EntityKind;
import io.skep.model.Feature;
import io.skep.model.Immutable;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.HostLoad;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** {@code GET /skep/v1/hosts}: each node's load, memory and disks, or since when it is down. */
public record HostsRoute(
    ManagerGate gate,
    UsageQueries queries,
    Function<Principal, Rights> rights,
    Executor blockingExecutor) {
  private static final int MAX_QUERIED_NODES = 1_000;

  public void addTo(Router.Builder routes) {
    routes.get("/skep/v1/hosts", gate.onThisNode(gate.withView(this::listHosts)));
  }

  private CompletionStage<ApiResponse> listHosts(
      ApiRequest request, Supplier<SwarmView> viewSupplier) {
    SwarmView view = viewSupplier.get();
    List<NodeId> nodes = readableNodes(view, rights.apply(request.principal()));
    Optional<String> unavailableReason = unavailableReason(request, view);
    AgentAnswer notQueried =
        new AgentAnswer.Unable(
            unavailableReason.orElse("only " + MAX_QUERIED_NODES + " nodes are asked"));
    CompletionStage<UsageQueries.Answers> responses =
        unavailableReason.isPresent()
            ? CompletableFuture.completedStage(new UsageQueries.Answers(Map.of()))
            : queries.query(
                nodes.stream().limit(MAX_QUERIED_NODES).toList(), new AgentQuestion.ReadLoad());
    return responses.thenApplyAsync(
        answers ->
            ApiResponse.json(
                200,
                nodes.stream()
                    .map(
                        id ->
                            hostJson(
                                view, id, answers.nodes().getOrDefault(id.value(), notQueried)))
                    .toList()),
        blockingExecutor);
  }

  private static List<NodeId> readableNodes(SwarmView view, Rights rights) {
    return view.nodes().entrySet().stream()
        .filter(
            each ->
                rights.allows(
                    new Action(
                        Verb.READ,
                        Kind.NODE,
                        Immutable.sortedOrEmpty(each.getValue().value().spec().labels()))))
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  private static Optional<String> unavailableReason(ApiRequest request, SwarmView view) {
    // The client may ask for the state "as of" a past time.
    if (AsOf.of(request.query(), request.headers()).isPresent()) {
      return Optional.of("it is measured only for the present");
    }
    return view.supports(Feature.HOST_LOAD)
        ? Optional.empty()
        : Optional.of("the upgrade of the swarm is not finished");
  }

  private ObjectNode hostJson(SwarmView view, NodeId id, AgentAnswer answer) {
    ObjectNode json = Json.object().put("id", id.value());
    if (view.node(id).orElseThrow().value().isDown()) {
      EntityEvents events =
          gate.activeSwarm().history().eventsOf(EntityKind.NODE.persistenceId(id.value()));
      NodeOutage.downSince(events, view.index())
          .ifPresent(time -> json.put("downSince", time.toEpochMilli()));
    }
    if (!(answer instanceof HostLoad host)) {
      return json.put(
          "missing", answer instanceof AgentAnswer.Unable(String why) ? why : "it does not answer");
    }
    host.load().forEach(json.putArray("load")::add);
    json.putObject("memory").put("used", host.memoryUsed()).put("total", host.memoryTotal());
    ArrayNode disks = json.putArray("disks");
    for (HostLoad.Disk disk : host.disks()) {
      disks
          .addObject()
          .put("path", disk.path())
          .put("used", disk.use().used())
          .put("available", disk.use().available());
    }
    return json;
  }
}
