package io.skep.api.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.proxy.MadeNetwork;
import io.skep.model.spec.ComposeLabels;
import io.skep.model.spec.ServiceSpec;
import java.util.List;

/**
 * Adds Compose's labels to a stack's networks in responses to Docker Compose. Without the labels,
 * Compose 2 refuses to run a one-off container, and Compose 5 warns.
 */
public record ProjectNetworks(SwarmLifecycle lifecycle) {
  /** Wraps the handler of a route for networks. */
  public Handler showing(String method, Handler handler) {
    return request ->
        method.equals("GET")
                && ComposeClients.isShownStacks(request.headers(), lifecycle.defaults())
            ? handler.handle(request).thenApply(ProjectNetworks::labelled)
            : handler.handle(request);
  }

  private static ApiResponse labelled(ApiResponse answer) {
    if (answer.status() != 200) {
      return answer;
    }
    JsonNode shown = MadeNetwork.tree(answer);
    for (JsonNode network : shown.isArray() ? shown : List.of(shown)) {
      String stack = network.path("Labels").path(ServiceSpec.STACK_LABEL).asText();
      String name = network.path("Name").asText();
      if (name.startsWith(stack + "_") && network.path("Labels") instanceof ObjectNode labels) {
        labels.put(ComposeLabels.PROJECT, stack);
        labels.put(ComposeLabels.NETWORK, name.substring(stack.length() + 1));
      }
    }
    return ApiResponse.json(200, shown);
  }
}
