package io.skep.api.move;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.ObjectLookup;
import io.skep.entity.CommandResult;
import io.skep.entity.move.MoveCommand;
import io.skep.entity.move.MoveRejection;
import io.skep.model.MoveId;
import io.skep.model.NodeId;
import io.skep.orchestrator.move.MoveStep;
import io.skep.orchestrator.move.MoveSteps;
import io.skep.protocol.TransferProgress;
import io.skep.protocol.VolumeCargo;
import io.skep.state.Moves;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The routes that show and cancel moves of local volumes between nodes. They run on the leader,
 * because only it knows the progress of transfers. The "view" is the swarm's current state.
 */
public record MoveRoutes(ManagerGate gate) {
  public void addTo(Router.Builder routes) {
    routes.get("/skep/v1/moves", gate.onLeader(_ -> list()));
    routes.get("/skep/v1/moves/{id}", gate.onLeader(this::show));
    routes.post("/skep/v1/nodes/{id}/moves/{move}/cancel", gate.onLeader(this::cancel));
  }

  private CompletionStage<ApiResponse> list() {
    SwarmView view = gate.activeSwarm().view().current();
    ObjectNode body = Json.object();
    ArrayNode moves = body.putArray("moves");
    view.shared().moves().newestFirst().forEach(id -> moves.add(json(view, id)));
    return CompletableFuture.completedStage(ApiResponse.json(200, body));
  }

  private CompletionStage<ApiResponse> show(ApiRequest request) {
    SwarmView view = gate.activeSwarm().view().current();
    return CompletableFuture.completedStage(
        ApiResponse.json(200, json(view, find(view, request.variable("id")))));
  }

  private CompletionStage<ApiResponse> cancel(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    SwarmView view = swarm.view().current();
    MoveId id = find(view, request.variable("move"));
    NodeId node = ObjectLookup.node(view, request.variable("id")).id();
    if (!view.shared().moves().get(id).orElseThrow().value().spec().from().id().equals(node)) {
      throw new ApiException(404, "move " + id + " is not from node " + request.variable("id"));
    }
    MoveCommand cancel = new MoveCommand.AbandonMove("it was cancelled");
    return swarm
        .commands()
        .move(id, cancel, ErrorResponses.commandMeta(request))
        .thenApply(
            result -> {
              requireDone(result);
              return ApiResponse.empty(204);
            });
  }

  static void requireDone(CommandResult result) {
    if (result instanceof CommandResult.Refused(MoveRejection why)) {
      throw new ApiException(409, why.message());
    }
    ErrorResponses.requireDone(result);
  }

  /** Finds the newest move of a service, replica or source node, or else a move by ID prefix. */
  private static MoveId find(SwarmView view, String name) {
    Moves moves = view.shared().moves();
    List<MoveId> all = moves.newestFirst();
    return all.stream()
        .filter(id -> moves.get(id).orElseThrow().value().spec().names().contains(name))
        .findFirst()
        .or(
            () ->
                Optional.of(all.stream().filter(id -> id.value().startsWith(name)).toList())
                    .filter(found -> found.size() == 1)
                    .map(List::getFirst))
        .orElseThrow(() -> new ApiException(404, "move " + name + " not found"));
  }

  private ObjectNode json(SwarmView view, MoveId id) {
    MoveSteps steps = new MoveSteps(view, id, view.shared().moves().get(id).orElseThrow());
    TransferProgress progress = gate.activeSwarm().progress();
    // A move transfers its volumes in parts, one at a time; this is the key of the current part.
    String transferKey = VolumeCargo.destination(steps.currentPartName());
    ObjectNode json =
        MoveJson.move(
            steps,
            steps.next() instanceof MoveStep.Wait(String why)
                ? why
                : progress.problem(transferKey));
    progress.transfers().stream()
        .filter(transfer -> transfer.cargo().destination().equals(transferKey))
        .forEach(
            transfer ->
                json.putObject("progress")
                    .put("bytes", transfer.doneBytes())
                    .put("total", transfer.totalBytes()));
    return json;
  }
}
