package io.skep.api.move;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.QueryPools;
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
import io.skep.audit.history.DisplayNames;
import io.skep.entity.move.MoveCommand;
import io.skep.entity.move.MoveSpec;
import io.skep.model.EntityKind;
import io.skep.model.Feature;
import io.skep.model.MoveId;
import io.skep.model.NodeId;
import io.skep.model.inventory.Inventory;
import io.skep.model.inventory.InventoryQuery;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.orchestrator.move.DataGroup;
import io.skep.orchestrator.move.MovePlan;
import io.skep.orchestrator.move.MoveRefusedException;
import io.skep.orchestrator.move.MoveSelection;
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
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The routes that plan and start a move, which transfers local volumes from one node to others.
 * They run on the leader, because only it has sessions with the nodes' agents. A slot is a replica
 * such as {@code db.1}; a {@link DataGroup} is slots that share volumes and must move together.
 */
public record MovePlanRoutes(ManagerGate gate, Idempotency idempotency) {
  /** Long, because a survey (a node's report on its volumes' sizes) takes as long as du. */
  private static final Duration AGENT_TIMEOUT = Duration.ofSeconds(45);

  private record ComputedPlan(MoveSpec.Host from, List<MovePlan.Entry> entries) {}

  public void addTo(Router.Builder routes) {
    routes.get("/skep/v1/move-plan", gate.onLeader(this::plan));
    Handler start = Mutations.handlerFor(gate, EntityKind.NODE, MovePlanRoutes::start);
    routes.post("/skep/v1/nodes/{id}/moves", gate.onLeader(idempotency.oncePerKey(start)));
  }

  private CompletionStage<ApiResponse> plan(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    SwarmView view = swarm.view().current();
    MoveRequest moveRequest =
        new MoveRequest(
            request.query().text("slot"),
            request.query().text("to"),
            request.query().flag("leavePaths"), // whether bind mounts may stay behind
            null);
    String node = request.query().text("node");
    if (node.isEmpty() == moveRequest.slot().isEmpty()) {
      throw new ApiException(400, "expected either the parameter node or the parameter slot");
    }
    NodeId from =
        node.isEmpty()
            ? orHttpError(moveRequest.selection(view)::nodeWithData)
            : ObjectLookup.node(view, node).id();
    return computePlan(swarm, request, from, moveRequest)
        .thenApply(plan -> ApiResponse.json(200, MoveJson.plan(plan.from(), plan.entries())));
  }

  private static CompletionStage<ApiResponse> start(
      ActiveSwarm swarm, ApiRequest request, String node) {
    MoveRequest moveRequest = MoveRequest.of(request.jsonOrEmpty());
    MoveId id = new MoveId(swarm.ids().next());
    return computePlan(
            swarm, request, ObjectLookup.node(swarm.view().current(), node).id(), moveRequest)
        .thenApply(
            plan ->
                orHttpError(
                    () -> MoveSelection.toSpec(plan.from(), plan.entries(), moveRequest.drain())))
        .thenApply(MoveCommand.StartMove::new)
        .thenCompose(start -> swarm.commands().move(id, start, ErrorResponses.commandMeta(request)))
        .thenApply(
            result -> {
              MoveRoutes.requireDone(result);
              return ApiResponse.json(202, Json.object().put("id", id.value()));
            });
  }

  private static <T> T orHttpError(Supplier<T> decision) {
    try {
      return decision.get();
    } catch (MoveRefusedException refused) {
      throw new ApiException(
          refused.isInvalidSlot() ? 400 : 409, String.valueOf(refused.getMessage()));
    }
  }

  private static CompletionStage<ComputedPlan> computePlan(
      ActiveSwarm swarm, ApiRequest request, NodeId from, MoveRequest moveRequest) {
    SwarmView view = swarm.view().current();
    if (!view.supports(Feature.DATA_MOVES)) {
      throw ErrorResponses.of(Feature.DATA_MOVES.unsupportedRejection());
    }
    NodeId to = moveRequest.to().isEmpty() ? null : ObjectLookup.node(view, moveRequest.to()).id();
    Supplier<List<DataGroup>> groups =
        () -> moveRequest.selection(view).groupsOn(from, new DisplayNames(view)::node);
    QueryPools pools = swarm.queryPools();
    return pools
        .submit(
            QueryPools.Kind.PLANS,
            request,
            () -> new MovePlan(view, from, orHttpError(groups), to, moveRequest.leavePaths()))
        .thenCompose(
            plan ->
                surveyVolumes(swarm, plan, from)
                    .thenCombine(
                        findHostPaths(swarm, plan),
                        (byNode, paths) ->
                            pools.submit(
                                QueryPools.Kind.PLANS,
                                request,
                                () ->
                                    new ComputedPlan(plan.host(from), plan.entries(byNode, paths))))
                    .thenCompose(planned -> planned));
  }

  private static CompletionStage<Map<NodeId, List<String>>> findHostPaths(
      ActiveSwarm swarm, MovePlan plan) {
    InventoryQuery query = InventoryQuery.ofSources(plan.paths());
    return queryNodes(
        swarm,
        plan.candidates().stream().filter(_ -> !query.hasNoCriteria()),
        _ -> new AgentQuestion.ReadInventory(query),
        answer ->
            answer instanceof AgentAnswer.Found(Inventory byNode) ? byNode.paths() : List.of());
  }

  private static CompletionStage<Map<NodeId, VolumeSurvey>> surveyVolumes(
      ActiveSwarm swarm, MovePlan plan, NodeId from) {
    List<String> volumes = plan.volumes();
    if (volumes.size() > MoveSpec.MAX_VOLUMES) {
      throw new ApiException(
          409,
          "volumes: %d (expected: at most %d); move some slots first"
              .formatted(volumes.size(), MoveSpec.MAX_VOLUMES));
    }
    return queryNodes(
        swarm,
        Stream.concat(Stream.of(from), plan.candidates().stream()),
        node -> new AgentQuestion.SurveyVolumes(volumes, node.equals(from)), // true: with sizes
        MovePlanRoutes::toSurvey);
  }

  private static <T> CompletionStage<Map<NodeId, T>> queryNodes(
      ActiveSwarm swarm,
      Stream<NodeId> nodes,
      Function<NodeId, AgentQuestion> question,
      Function<AgentAnswer, T> extract) {
    Map<NodeId, T> byNode = new ConcurrentHashMap<>();
    return CompletableFuture.allOf(
            nodes
                .map(
                    node ->
                        NodeInventories.askAgent(swarm, node, question.apply(node), AGENT_TIMEOUT)
                            .thenAccept(answer -> byNode.put(node, extract.apply(answer)))
                            .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> byNode);
  }

  private static VolumeSurvey toSurvey(AgentAnswer answer) {
    return answer instanceof AgentAnswer.Surveyed(VolumeSurvey survey)
        ? survey
        : new VolumeSurvey(
            List.of(),
            0,
            0,
            answer instanceof AgentAnswer.Unable(String why) ? why : "it cannot say");
  }
}
