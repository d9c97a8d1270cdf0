package io.skep.api.system;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.proxy.EngineProxy;
import java.util.concurrent.CompletionStage;

/** {@code GET /info}: Docker Engine's response, with Skep's swarm in place of its own. */
record InfoHandler(EngineProxy engineProxy, SwarmInfo swarm) implements Handler {
  @Override
  public CompletionStage<ApiResponse> handle(ApiRequest request) {
    return engineProxy
        .get(request.version(), "/info")
        .thenCombine(
            swarm.infoSection(request.version()),
            (response, swarmSection) ->
                EngineResponses.rewrite(response, info -> merge(info, swarmSection)));
  }

  /** Also copies the swarm's warnings to the engine's, where clients look for them. */
  private static ObjectNode merge(ObjectNode info, JsonNode swarmSection) {
    info.set("Swarm", swarmSection);
    if (!swarmSection.path("Warnings").isEmpty()) {
      ArrayNode warnings =
          info.get("Warnings") instanceof ArrayNode existing ? existing : info.putArray("Warnings");
      swarmSection.get("Warnings").forEach(warnings::add);
    }
    return info;
  }
}
