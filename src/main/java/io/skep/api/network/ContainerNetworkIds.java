package io.skep.api.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.proxy.LocalNetworks;
import io.skep.api.proxy.LocalNetworks.Made;
import io.skep.api.proxy.MadeNetwork;
import io.skep.model.UrlText;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Replaces the engine's network ids with the swarm's in container descriptions. Clients such as
 * Docker Compose compare these ids with the network list, and would re-create a container whose ids
 * differ on every run. See {@link ShownContainer} for what else is converted.
 */
public final class ContainerNetworkIds {
  private final LocalNetworks local;
  private final SwarmLifecycle lifecycle;

  public ContainerNetworkIds(EngineProxy engineProxy, SwarmLifecycle lifecycle) {
    this.local = new LocalNetworks(engineProxy);
    this.lifecycle = lifecycle;
  }

  /** Returns the handler that describes a single container. */
  public Handler inspection() {
    return translating(local::answer);
  }

  /** Wraps a handler that describes one or more containers. */
  public Handler translating(Handler handler) {
    return request ->
        filtered(request)
            .thenCompose(handler::handle)
            .thenCompose(
                answer ->
                    answer.status() == 200 && lifecycle.attachments().isPresent()
                        ? translated(request, answer)
                        : CompletableFuture.completedFuture(answer));
  }

  /** Adds the engine's names of the matching swarm networks to the {@code network} filter. */
  private CompletionStage<ApiRequest> filtered(ApiRequest request) {
    if (lifecycle.attachments().isEmpty() || !request.query().text("filters").contains("network")) {
      return CompletableFuture.completedFuture(request);
    }
    return local.allMade(request).thenApply(made -> filtering(request, made));
  }

  private static ApiRequest filtering(ApiRequest request, List<Made> made) {
    Map<String, List<String>> filters = new TreeMap<>(request.filters(400));
    List<String> asked = filters.getOrDefault("network", List.of());
    List<String> names =
        made.stream()
            .filter(
                network ->
                    asked.stream()
                        .anyMatch(
                            each ->
                                each.equals(network.swarmName())
                                    || (!each.isEmpty() && network.swarmId().startsWith(each))))
            .map(Made::name)
            .toList();
    if (asked.containsAll(names)) {
      return request;
    }
    filters.put("network", Stream.concat(asked.stream(), names.stream()).toList());
    // Prepending overrides the old filters, because only a parameter's first value is used.
    String first = UrlText.encode(Json.line(filters).utf8String().strip());
    return request.withRawQuery("filters=" + first + "&" + request.rawQuery());
  }

  private CompletionStage<ApiResponse> translated(ApiRequest request, ApiResponse answer) {
    return local.allMade(request).thenApply(made -> translated(answer, made));
  }

  private static ApiResponse translated(ApiResponse answer, List<Made> made) {
    JsonNode described = MadeNetwork.tree(answer);
    JsonNode shown = described.deepCopy();
    for (JsonNode each : shown.isArray() ? shown : List.of(shown)) {
      if (each instanceof ObjectNode container) {
        ShownContainer.convert(container, made);
      }
    }
    return shown.equals(described) ? answer : ApiResponse.json(200, shown);
  }
}
