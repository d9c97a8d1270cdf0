package io.skep.api.move;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
import io.skep.api.gate.Questions;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.idempotency.Idempotency;
import io.skep.api.inventory.NodeInventories;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.Mutations;
import io.skep.api.resource.ObjectLookup;
import io.skep.entity.move.MoveCommand;
import io.skep.entity.move.MoveSpec;
import io.skep.model.EntityKind;
import io.skep.model.Feature;
import io.skep.model.MoveId;
import io.skep.model.NodeId;
import io.skep.model.inventory.Inventory;
import io.skep.model.inventory.InventoryQuery;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.orchestrator.move.MovePlan;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The routes that plan and start a move; see {@link MovePlan}. The leader has the sessions. */
public record MovePlanRoutes(Gate gate, Idempotency keyed) {
  /** Counting a volume takes as long as {@code du}. */
  private static final Duration PATIENCE = Duration.ofSeconds(45);

  private record Planned(MoveSpec.Host from, List<MovePlan.Entry> entries) {}

  /** Adds the routes to the table. */
  public void addTo(Router.Builder routes) {
    routes.get("/skep/v1/move-plan", gate.leading(this::plan));
    Handler start = Mutations.ofObject(gate, EntityKind.NODE, MovePlanRoutes::start);
    routes.post("/skep/v1/nodes/{id}/moves", gate.leading(keyed.once(start)));
  }

  private CompletionStage<ApiResponse> plan(ApiRequest request) {
    ActiveSwarm swarm = gate.manager();
    SwarmView view = swarm.view().current();
    MoveRequest asked =
        new MoveRequest(
            request.query().text("slot"),
            request.query().text("to"),
            request.query().flag("leavePaths"),
            null);
    String node = request.query().text("node");
    if (node.isEmpty() == asked.slot().isEmpty()) {
      throw new ApiException(400, "expected either the parameter node or the parameter slot");
    }
    NodeId from = node.isEmpty() ? asked.node(view) : ObjectLookup.node(view, node).id();
    return planned(swarm, request, from, asked)
        .thenApply(plan -> ApiResponse.json(200, MoveJson.plan(plan.from(), plan.entries())));
  }

  private static CompletionStage<ApiResponse> start(
      ActiveSwarm swarm, ApiRequest request, String node) {
    MoveRequest asked = MoveRequest.of(request.jsonOrEmpty());
    MoveId id = new MoveId(swarm.ids().next());
    return planned(swarm, request, ObjectLookup.node(swarm.view().current(), node).id(), asked)
        .thenApply(plan -> new MoveCommand.StartMove(spec(plan, asked.drain())))
        .thenCompose(start -> swarm.commands().move(id, start, ErrorResponses.meta(request)))
        .thenApply(
            result -> {
              MoveRoutes.requireDone(result);
              return ApiResponse.json(202, Json.object().put("id", id.value()));
            });
  }

  private static MoveSpec spec(Planned plan, MoveSpec.@Nullable Drain drain) {
    for (MovePlan.Entry entry : plan.entries()) {
      if (entry.part() == null && (drain == null || !drain.leaveData())) {
        throw new ApiException(
            409, String.join(", ", entry.slots()) + " cannot move: " + entry.refusal());
      }
    }
    List<MoveSpec.Part> parts =
        plan.entries().stream().flatMap(entry -> Stream.ofNullable(entry.part())).toList();
    if (parts.isEmpty()) {
      throw new ApiException(409, plan.from().hostname() + " has no data that can move");
    }
    return new MoveSpec(plan.from(), parts, drain);
  }

  private static CompletionStage<Planned> planned(
      ActiveSwarm swarm, ApiRequest request, NodeId from, MoveRequest asked) {
    SwarmView view = swarm.view().current();
    if (!view.allows(Feature.DATA_MOVES)) {
      throw ErrorResponses.of(Feature.DATA_MOVES.refusal());
    }
    NodeId to = asked.to().isEmpty() ? null : ObjectLookup.node(view, asked.to()).id();
    Questions questions = swarm.questions();
    return questions
        .answer(
            Questions.Kind.PLANS,
            request,
            () -> new MovePlan(view, from, asked.groups(view, from), to, asked.leavePaths()))
        .thenCompose(
            plan ->
                surveys(swarm, plan, from)
                    .thenCombine(
                        paths(swarm, plan),
                        (found, paths) ->
                            questions.answer(
                                Questions.Kind.PLANS,
                                request,
                                () -> new Planned(plan.host(from), plan.entries(found, paths))))
                    .thenCompose(planned -> planned));
  }

  private static CompletionStage<Map<NodeId, List<String>>> paths(
      ActiveSwarm swarm, MovePlan plan) {
    InventoryQuery query = InventoryQuery.ofSources(plan.paths());
    return ask(
        swarm,
        plan.candidates().stream().filter(_ -> !query.asksNothing()),
        _ -> new AgentQuestion.ReadInventory(query),
        answer -> answer instanceof AgentAnswer.Found(Inventory found) ? found.paths() : List.of());
  }

  private static CompletionStage<Map<NodeId, VolumeSurvey>> surveys(
      ActiveSwarm swarm, MovePlan plan, NodeId from) {
    List<String> volumes = plan.volumes();
    if (volumes.size() > MoveSpec.MOST_VOLUMES) {
      throw new ApiException(
          409,
          "volumes: %d (expected: at most %d); move some slots first"
              .formatted(volumes.size(), MoveSpec.MOST_VOLUMES));
    }
    return ask(
        swarm,
        Stream.concat(Stream.of(from), plan.candidates().stream()),
        node -> new AgentQuestion.SurveyVolumes(volumes, node.equals(from)),
        MovePlanRoutes::survey);
  }

  private static <T> CompletionStage<Map<NodeId, T>> ask(
      ActiveSwarm swarm,
      Stream<NodeId> nodes,
      Function<NodeId, AgentQuestion> question,
      Function<AgentAnswer, T> reading) {
    Map<NodeId, T> found = new ConcurrentHashMap<>();
    return CompletableFuture.allOf(
            nodes
                .map(
                    node ->
                        NodeInventories.askAgent(swarm, node, question.apply(node), PATIENCE)
                            .thenAccept(answer -> found.put(node, reading.apply(answer)))
                            .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> found);
  }

  private static VolumeSurvey survey(AgentAnswer answer) {
    return answer instanceof AgentAnswer.Surveyed(VolumeSurvey survey)
        ? survey
        : new VolumeSurvey(
            List.of(),
            0,
            0,
            answer instanceof AgentAnswer.Unable(String why) ? why : "it cannot say");
  }
}
