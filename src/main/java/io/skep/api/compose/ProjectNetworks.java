package io.skep.api.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.proxy.BackingNetworkJson;
import io.skep.model.spec.ComposeLabels;
import io.skep.model.spec.ServiceSpec;
import java.util.List;

/**
 * Adds Compose's labels to a stack's networks in responses to Docker Compose. Without the labels,
 * Compose 2 refuses to run a one-off container, and Compose 5 warns. Whether Compose sees stacks at
 * all depends on the defaults version: the Skep release whose default behavior the swarm uses.
 */
public record ProjectNetworks(SwarmLifecycle lifecycle) {
  public Handler wrap(String method, Handler handler) {
    return request ->
        method.equals("GET")
                && ComposeClients.isComposeSeeingStacks(
                    request.headers(), lifecycle.defaultsVersion())
            ? handler.handle(request).thenApply(ProjectNetworks::addComposeLabels)
            : handler.handle(request);
  }

  private static ApiResponse addComposeLabels(ApiResponse response) {
    if (response.status() != 200) {
      return response;
    }
    JsonNode body = BackingNetworkJson.parseBody(response);
    for (JsonNode network : body.isArray() ? body : List.of(body)) {
      String stack = network.path("Labels").path(ServiceSpec.STACK_LABEL).asText();
      String name = network.path("Name").asText();
      if (name.startsWith(stack + "_") && network.path("Labels") instanceof ObjectNode labels) {
        labels.put(ComposeLabels.PROJECT, stack);
        labels.put(ComposeLabels.NETWORK, name.substring(stack.length() + 1));
      }
    }
    return ApiResponse.json(200, body);
  }
}
