package io.skep.api.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.OverlayNames;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Router;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.proxy.LocalNetworks;
import io.skep.api.proxy.MadeNetwork;
import io.skep.api.swarm.SwarmLifecycle;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Shows the swarm's ids of networks where the engine describes containers. Clients such as Docker
 * Compose compare them with those in the list of networks, and would replace a container whose ids
 * differ each time.
 */
public final class ContainerNetworkIds {
  private final LocalNetworks local;
  private final SwarmLifecycle lifecycle;

  /** Uses the engine and the swarm of this daemon. */
  public ContainerNetworkIds(EngineProxy engineProxy, SwarmLifecycle lifecycle) {
    this.local = new LocalNetworks(engineProxy);
    this.lifecycle = lifecycle;
  }

  /** Adds the route for a single container. */
  public void addTo(Router.Builder routes) {
    routes.get("/containers/{id}/json", translating(local::answer));
  }

  /** Wraps a handler that describes one or more containers. */
  public Handler translating(Handler handler) {
    return request ->
        handler
            .handle(request)
            .thenCompose(
                answer ->
                    answer.status() == 200 && lifecycle.attachments().isPresent()
                        ? translated(request, answer)
                        : CompletableFuture.completedFuture(answer));
  }

  private CompletionStage<ApiResponse> translated(ApiRequest request, ApiResponse answer) {
    return local
        .swarmIds(request)
        .thenApply(ids -> ids.isEmpty() ? answer : translated(MadeNetwork.tree(answer), ids));
  }

  private static ApiResponse translated(JsonNode described, Map<String, String> ids) {
    for (JsonNode container : described.isArray() ? described : List.of(described)) {
      boolean inSwarm = false;
      for (JsonNode joined : container.at("/NetworkSettings/Networks")) {
        String ours = ids.get(joined.path("NetworkID").asText());
        if (ours != null && joined instanceof ObjectNode endpoint) {
          endpoint.put("NetworkID", ours);
          inSwarm = true;
        }
      }
      if (inSwarm && container.at("/NetworkSettings/Networks") instanceof ObjectNode networks) {
        networks.remove(OverlayNames.GATEWAY_BRIDGE);
      }
    }
    return ApiResponse.json(200, described);
  }
}
