package io.skep.api.volume;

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
import io.skep.api.http.Router;
import io.skep.api.idempotency.Idempotency;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.Mutations;
import io.skep.api.resource.ObjectLookup;
import io.skep.command.admission.VolumeRelease;
import io.skep.entity.CommandResult;
import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeCommand;
import io.skep.entity.volume.VolumeEvent;
import io.skep.entity.volume.VolumeRejection;
import io.skep.model.EntityKind;
import io.skep.model.VolumeId;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * {@code POST /skep/v1/volumes/{id}/release}: forces a cluster volume off nodes that cannot confirm
 * the unmount, such as nodes that are down.
 */
public record VolumeReleaseRoute(ManagerGate gate, Idempotency idempotency) {
  public void addTo(Router.Builder routes) {
    Handler release = Mutations.handlerFor(gate, EntityKind.VOLUME, VolumeReleaseRoute::release);
    routes.post("/skep/v1/volumes/{id}/release", gate.onLeader(idempotency.oncePerKey(release)));
  }

  private static CompletionStage<ApiResponse> release(
      ActiveSwarm swarm, ApiRequest request, String nameOrId) {
    JsonNode body = parseBody(request);
    // without detaching through the CSI driver
    boolean withoutDriver = body.path("withoutDriver").asBoolean();
    SwarmView view = swarm.view().current(); // the swarm's state
    ObjectLookup.Found<VolumeId, Volume> volume = VolumeLookup.findIncludingRemoved(view, nameOrId);
    List<Attachment> attachments =
        switch (VolumeRelease.of(
            view, volume.value(), body.path("node").asText(""), withoutDriver)) {
          case VolumeRelease.Refused(String message) -> throw new ApiException(409, message);
          case VolumeRelease.Planned(List<Attachment> planned) -> planned;
        };
    ObjectNode response =
        Json.object().put("id", volume.id().value()).put("name", volume.value().name());
    ArrayNode nodes = response.putArray("nodes");
    CompletionStage<Void> sent = CompletableFuture.completedStage(null);
    for (Attachment each : attachments) {
      nodes.addObject().put("id", each.node().value()).put("name", each.host().hostname());
      VolumeCommand command =
          new VolumeCommand.ForceDetach(
              each.epoch(), // identifies this attachment
              new VolumeEvent.VolumeReleased(each.node(), "on request", withoutDriver));
      sent =
          sent.thenCompose(
                  _ ->
                      swarm
                          .commands()
                          .volume(volume.id(), command, ErrorResponses.commandMeta(request)))
              .thenAccept(VolumeReleaseRoute::requireSuccess);
    }
    return sent.thenApply(_ -> ApiResponse.json(200, response));
  }

  private static void requireSuccess(CommandResult result) {
    if (result instanceof CommandResult.Refused(VolumeRejection.InUseOnNode why)) {
      throw new ApiException(409, why.message());
    }
    ErrorResponses.requireDone(result);
  }

  /** Rejects unknown fields, because a misspelt "node" would select all nodes that are down. */
  private static JsonNode parseBody(ApiRequest request) {
    JsonNode body = request.jsonOrEmpty();
    if (!body.isObject() || !body.propertyStream().allMatch(VolumeReleaseRoute::isValidField)) {
      throw new ApiException(
          400,
          "invalid body (expected: an object with at most the text node and the boolean withoutDriver)");
    }
    return body;
  }

  private static boolean isValidField(Map.Entry<String, JsonNode> field) {
    return switch (field.getKey()) {
      case "node" -> field.getValue().isTextual();
      case "withoutDriver" -> field.getValue().isBoolean();
      default -> false;
    };
  }
}
