package io.skep.api.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.http.message.Headers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Creates containers on several networks with Docker Engines that do not support this. Since API
 * 1.44, the request may name all networks, each with a MAC address. Older engines accept one, with
 * the MAC address in another field; the container is connected to the others afterwards.
 */
final class ContainerCreation implements Handler {

  private static final ApiVersion MULTI_NETWORK_VERSION = new ApiVersion(1, 44);
  private static final ApiVersion GW_PRIORITY_VERSION = new ApiVersion(1, 48);

  private final EngineProxy engineProxy;

  ContainerCreation(EngineProxy engineProxy) {
    this.engineProxy = engineProxy;
  }

  @Override
  public CompletionStage<ApiResponse> handle(ApiRequest request) {
    return engineProxy
        .needsAnyEmulation(request.version(), MULTI_NETWORK_VERSION, GW_PRIORITY_VERSION)
        .thenCompose(
            engineTooOld -> engineTooOld ? downgradeAndForward(request) : forward(request));
  }

  private CompletionStage<ApiResponse> forward(ApiRequest request) {
    return RelayedRequests.send(engineProxy, request, request.rawQuery(), request.body())
        .thenApply(RelayedRequests::toResponse);
  }

  private CompletionStage<ApiResponse> downgradeAndForward(ApiRequest request) {
    if (!(request.json() instanceof ObjectNode container)) {
      return forward(request);
    }
    DowngradedContainer downgraded =
        DowngradedContainer.of(container, engineProxy.facts().apiVersion());
    return RelayedRequests.send(
            engineProxy, request, request.rawQuery(), Json.line(downgraded.container()))
        .thenCompose(
            created ->
                created.head().status() == 201
                    ? connectAll(request, created, downgraded.otherNetworks())
                    : CompletableFuture.completedStage(RelayedRequests.toResponse(created)));
  }

  /** Connects the new container to the other networks, or removes it on the first failure. */
  private CompletionStage<ApiResponse> connectAll(
      ApiRequest request, EngineClient.Response created, Map<String, JsonNode> otherNetworks) {
    String id = containerId(created);
    CompletionStage<List<EngineClient.Response>> errors =
        CompletableFuture.completedStage(List.of());
    for (Map.Entry<String, JsonNode> other : otherNetworks.entrySet()) {
      errors =
          errors.thenCompose(
              errorsSoFar ->
                  errorsSoFar.isEmpty()
                      ? connect(request, id, other.getKey(), other.getValue())
                      : CompletableFuture.completedStage(errorsSoFar));
    }
    return errors.thenCompose(
        failed ->
            failed.isEmpty()
                ? CompletableFuture.completedStage(RelayedRequests.toResponse(created))
                : engineProxy
                    .delete(request.version(), "/containers/" + id + "?force=1&v=1")
                    .thenApply(removed -> RelayedRequests.toResponse(failed.getFirst())));
  }

  private static String containerId(EngineClient.Response created) {
    try {
      return Json.tree(created.body()).path("Id").asText();
    } catch (IOException malformed) {
      throw new UncheckedIOException("the engine's answer is no JSON", malformed);
    }
  }

  /** Connects the container to a network; returns a list with the error response, if any. */
  private CompletionStage<List<EngineClient.Response>> connect(
      ApiRequest request, String id, String network, JsonNode endpoint) {
    ObjectNode body = JsonNodeFactory.instance.objectNode().put("Container", id);
    body.set("EndpointConfig", endpoint);
    Headers json = new Headers(List.of(new Headers.Header("Content-Type", "application/json")));
    return engineProxy
        .send("POST", request.version(), "/networks/" + network + "/connect", json, Json.line(body))
        .thenApply(answer -> answer.head().status() == 200 ? List.of() : List.of(answer));
  }
}
