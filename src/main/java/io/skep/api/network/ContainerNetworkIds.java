package io.skep.api.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.proxy.BackingNetworkJson;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.proxy.LocalNetworks;
import io.skep.api.proxy.LocalNetworks.Backing;
import io.skep.model.UrlText;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Replaces the ids of backing networks (the Docker Engine's local stand-ins for swarm networks)
 * with the swarm's ids in container descriptions. Docker Compose compares them with the network
 * list, and would otherwise re-create containers on every run. See {@link ContainerDescription}.
 */
public final class ContainerNetworkIds {
  private final LocalNetworks local;
  private final SwarmLifecycle lifecycle;

  public ContainerNetworkIds(EngineProxy engineProxy, SwarmLifecycle lifecycle) {
    this.local = new LocalNetworks(engineProxy);
    this.lifecycle = lifecycle;
  }

  public Handler inspectHandler() {
    return translating(local::forward);
  }

  /** Wraps a handler that describes one or more containers. */
  public Handler translating(Handler handler) {
    return request ->
        translateFilter(request)
            .thenCompose(handler::handle)
            .thenCompose(
                response ->
                    response.status() == 200 && lifecycle.attachments().isPresent()
                        ? translateResponse(request, response)
                        : CompletableFuture.completedFuture(response));
  }

  /** Adds the engine's names of the matching swarm networks to the {@code network} filter. */
  private CompletionStage<ApiRequest> translateFilter(ApiRequest request) {
    // No attachments means that this node is in no swarm.
    if (lifecycle.attachments().isEmpty() || !request.query().text("filters").contains("network")) {
      return CompletableFuture.completedFuture(request);
    }
    return local
        .listBacking(request)
        .thenApply(backingNetworks -> withEngineNames(request, backingNetworks));
  }

  private static ApiRequest withEngineNames(ApiRequest request, List<Backing> backingNetworks) {
    Map<String, List<String>> filters = new TreeMap<>(request.filters(400)); // 400 if malformed
    List<String> requested = filters.getOrDefault("network", List.of());
    List<String> names =
        backingNetworks.stream()
            .filter(
                network ->
                    requested.stream()
                        .anyMatch(
                            each ->
                                each.equals(network.swarmName())
                                    || (!each.isEmpty() && network.swarmId().startsWith(each))))
            .map(Backing::name)
            .toList();
    if (requested.containsAll(names)) {
      return request;
    }
    filters.put("network", Stream.concat(requested.stream(), names.stream()).toList());
    // Prepending overrides the old filters, because only a parameter's first value is used.
    String encodedFilters = UrlText.encode(Json.line(filters).utf8String().strip());
    return request.withRawQuery("filters=" + encodedFilters + "&" + request.rawQuery());
  }

  private CompletionStage<ApiResponse> translateResponse(ApiRequest request, ApiResponse response) {
    return local
        .listBacking(request)
        .thenApply(backingNetworks -> translateResponse(response, backingNetworks));
  }

  private static ApiResponse translateResponse(
      ApiResponse response, List<Backing> backingNetworks) {
    JsonNode original = BackingNetworkJson.parseBody(response);
    JsonNode converted = original.deepCopy();
    for (JsonNode each : converted.isArray() ? converted : List.of(converted)) {
      if (each instanceof ObjectNode container) {
        ContainerDescription.convert(container, backingNetworks);
      }
    }
    return converted.equals(original) ? response : ApiResponse.json(200, converted);
  }
}
