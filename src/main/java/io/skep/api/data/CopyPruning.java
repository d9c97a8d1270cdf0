package io.skep.api.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.entity.data.DataEvent;
import io.skep.model.Failures;
import io.skep.model.data.SlotUse;
import io.skep.model.data.VolumeRecord;
import io.skep.orchestrator.data.CopyRemoval;
import io.skep.protocol.AgentQuestion;
import io.skep.state.LocalData;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code POST /skep/v1/data/prune}: removes unused copies of local volumes, where that is safe. A
 * copy is a volume on one host; its users are the slots (replicas, such as {@code db.1}) that have
 * mounted it. In the response, {@code kept} is the reason why a copy stays, and {@code unique} says
 * that it may hold data that its slots have lost. A survey is a node's report on its volumes.
 */
record CopyPruning(ManagerGate gate) implements Handler {
  @Override
  public CompletionStage<ApiResponse> handle(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    JsonNode body = LocalVolumeRoutes.parseBody(request, Set.of("service", "copies"));
    if ((body.has("service") && !body.get("service").isTextual())
        || (body.has("copies") && !body.get("copies").isArray())) {
      throw new ApiException(
          400, "invalid body (expected: a text in service, and a list in copies)");
    }
    LocalData data = LocalVolumeRoutes.localData(swarm);
    String service = body.path("service").asText("");
    if (!service.isEmpty()
        && data.recordsOf(service).isEmpty()
        && data.service(service).isEmpty()) {
      throw new ApiException(404, "service " + service + " not found");
    }
    Set<String> selectedCopies =
        body.path("copies").valueStream().map(JsonNode::asText).collect(Collectors.toSet());
    List<VolumeRecord> copies =
        CopyRemoval.candidates(data, service).stream()
            .map(CopyRemoval::copy)
            .filter(
                copy ->
                    !body.has("copies")
                        || selectedCopies.contains(
                            data.currentNode(copy.host()) + "/" + copy.name()))
            .toList();
    ObjectNode response = Json.object().put("dryRun", request.isDryRun());
    ArrayNode entries = response.putArray("copies");
    CompletionStage<Void> done = CompletableFuture.completedStage(null);
    for (VolumeRecord copy : copies) {
      done = done.thenCompose(_ -> remove(swarm, request, copy)).thenAccept(entries::add);
    }
    return done.thenApply(_ -> ApiResponse.json(200, response));
  }

  /** Removes one copy, if the nodes confirm that its slots' current copies have files. */
  private CompletionStage<ObjectNode> remove(
      ActiveSwarm swarm, ApiRequest request, VolumeRecord copy) {
    CopyRemoval planned = new CopyRemoval(LocalVolumeRoutes.localData(swarm), copy);
    return new VolumeSurveys(gate)
        .query(
            request.principal(),
            planned.data(),
            Stream.concat(Stream.of(copy), planned.copiesToConfirm().stream()),
            request.isDryRun())
        .thenCompose(
            surveys -> {
              LocalData data = LocalVolumeRoutes.localData(swarm);
              CopyRemoval removal = new CopyRemoval(data, copy);
              ObjectNode json =
                  new DataJson(data, request.isDryRun() ? surveys : Map.of()).copyJson(copy);
              json.put(
                  "unique",
                  copy.users().stream().anyMatch(user -> user.loss() != SlotUse.Loss.NONE));
              copy.users().stream()
                  .map(SlotUse::slotName)
                  .distinct()
                  .forEach(json.putArray("slots")::add);
              String keepReason =
                  !CopyRemoval.candidates(data, copy.services().getFirst()).contains(removal)
                      ? "it has changed meanwhile"
                      : removal.reasonToKeep(surveys).orElse("");
              if (!keepReason.isEmpty() || request.isDryRun()) {
                return CompletableFuture.completedStage(json.put("kept", keepReason));
              }
              CompletionStage<?> deleted =
                  removal.isUnreachable() // lost, or its node has left: drop only the record
                      ? CompletableFuture.completedStage(null)
                      : LocalVolumeRoutes.sendCommand(
                          swarm,
                          data.host(data.currentNode(copy.host())),
                          new AgentQuestion.RemoveCopy(copy.name()));
              return deleted
                  .thenCompose(
                      _ ->
                          LocalVolumeRoutes.recordEvent(
                                  swarm,
                                  request,
                                  new DataEvent.VolumeDropped(
                                      DataEvent.Target.of(copy, copy.host())))
                              .exceptionally(
                                  _ -> null)) // Ignore: the node's next check records the removal.
                  .handle(
                      (_, failure) ->
                          json.put(
                              "kept",
                              failure == null
                                  ? ""
                                  : String.valueOf(Failures.unwrap(failure).getMessage())));
            });
  }
}
