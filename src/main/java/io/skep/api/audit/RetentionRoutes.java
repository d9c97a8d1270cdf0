package io.skep.api.audit;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.state.Horizon;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@code GET /skep/v1/retention}: the horizon, the log index from which history is complete. */
public record RetentionRoutes(ManagerGate gate) {
  public Router.Builder addTo(Router.Builder routes) {
    return routes.get("/skep/v1/retention", gate.consistentRead(this::show));
  }

  private CompletionStage<ApiResponse> show(ApiRequest request) {
    Horizon horizon = gate.activeSwarm().view().current().horizon();
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("index", horizon.index());
    if (horizon.index() > 0) {
      json.put("time", horizon.time().toString());
    }
    json.put("last", gate.activeSwarm().view().current().index());
    json.put("removed", horizon.events()); // how many events have lost their content
    json.put("archived", horizon.archived()); // the index of the last archived event
    return CompletableFuture.completedFuture(ApiResponse.json(200, json));
  }
}
