package io.skep.api.usage;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.gate.Gate;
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
    Gate gate, UsageQuestions questions, Function<Principal, Rights> rights, Executor threads) {
  private static final int MOST_ASKED = 1_000;

  public void addTo(Router.Builder routes) {
    routes.get("/skep/v1/hosts", gate.viewing(gate.ofView(this::answer)));
  }

  private CompletionStage<ApiResponse> answer(ApiRequest request, Supplier<SwarmView> source) {
    SwarmView view = source.get();
    List<NodeId> nodes = readable(view, rights.apply(request.principal()));
    Optional<String> obstacle = obstacle(request, view);
    AgentAnswer unasked =
        new AgentAnswer.Unable(obstacle.orElse("only " + MOST_ASKED + " nodes are asked"));
    CompletionStage<UsageQuestions.Answers> asked =
        obstacle.isPresent()
            ? CompletableFuture.completedStage(new UsageQuestions.Answers(Map.of()))
            : questions.ask(
                nodes.stream().limit(MOST_ASKED).toList(), new AgentQuestion.ReadLoad());
    return asked.thenApplyAsync(
        answers ->
            ApiResponse.json(
                200,
                nodes.stream()
                    .map(id -> json(view, id, answers.nodes().getOrDefault(id.value(), unasked)))
                    .toList()),
        threads);
  }

  private static List<NodeId> readable(SwarmView view, Rights rights) {
    return view.nodes().entrySet().stream()
        .filter(
            each ->
                rights.allow(
                    new Action(
                        Verb.READ,
                        Kind.NODE,
                        Immutable.sortedOrEmpty(each.getValue().value().spec().labels()))))
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  private static Optional<String> obstacle(ApiRequest request, SwarmView view) {
    if (AsOf.of(request.query(), request.headers()).isPresent()) {
      return Optional.of("it is measured only for the present");
    }
    return view.allows(Feature.HOST_LOAD)
        ? Optional.empty()
        : Optional.of("the upgrade of the swarm is not finished");
  }

  private ObjectNode json(SwarmView view, NodeId id, AgentAnswer answer) {
    ObjectNode json = Json.object().put("id", id.value());
    if (view.node(id).orElseThrow().value().isDown()) {
      EntityEvents events =
          gate.manager().history().eventsOf(EntityKind.NODE.persistenceId(id.value()));
      NodeOutage.since(events, view.index())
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
