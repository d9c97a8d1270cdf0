package io.skep.api.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.skep.access.Kind;
import io.skep.agent.engine.NetworkEngine;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.proxy.LocalNetworks;
import io.skep.api.proxy.MadeNetwork;
import io.skep.api.resource.FilterSet;
import io.skep.state.SharedObjects;
import io.skep.state.SwarmView;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Lists the networks of the swarm together with those of the local engine. */
final class NetworkList implements Handler {
  private final LocalNetworks local;
  private final SwarmLifecycle lifecycle;

  NetworkList(LocalNetworks local, SwarmLifecycle lifecycle) {
    this.local = local;
    this.lifecycle = lifecycle;
  }

  @Override
  public CompletionStage<ApiResponse> handle(ApiRequest request) {
    FilterSet filters = new FilterSet(request.filters(400));
    return local
        .answer(request)
        .thenApply(
            engines ->
                MadeNetwork.tree(engines) instanceof ArrayNode theirs
                    ? ApiResponse.json(200, joined(theirs, new NetworkFilter(filters), request))
                    : engines);
  }

  /** Lists the swarm's networks in a past view, without the engine's. */
  CompletionStage<ApiResponse> past(ApiRequest request, Supplier<SwarmView> view) {
    NetworkFilter filter = new NetworkFilter(new FilterSet(request.filters(400)));
    ArrayNode all = JsonNodeFactory.instance.arrayNode();
    add(all, view.get().shared(), filter, Map.of(), request);
    return CompletableFuture.completedFuture(ApiResponse.json(200, all));
  }

  private ArrayNode joined(ArrayNode theirs, NetworkFilter filter, ApiRequest request) {
    ArrayNode own = JsonNodeFactory.instance.arrayNode();
    Map<String, JsonNode> made = new HashMap<>();
    for (JsonNode each : theirs) {
      MadeNetwork.swarmId(each)
          .ifPresentOrElse(
              id -> made.put(id, MadeNetwork.shown(each)), () -> own.add(MadeNetwork.shown(each)));
      made.remove(NetworkEngine.MESH);
    }
    ArrayNode all = JsonNodeFactory.instance.arrayNode();
    lifecycle
        .manager()
        .map(swarm -> swarm.view().current().shared())
        .ifPresentOrElse(
            shared -> add(all, shared, filter, made, request),
            () -> addLocal(all, made.values(), request));
    addLocal(all, own, request);
    return all;
  }

  /** Adds those of the engine's networks that the client may read. */
  private static void addLocal(ArrayNode all, Iterable<JsonNode> networks, ApiRequest request) {
    for (JsonNode network : networks) {
      Map<String, String> labels = new HashMap<>();
      network.path("Labels").forEachEntry((key, value) -> labels.put(key, value.asText()));
      if (request.shows(Kind.NETWORK, labels)) {
        all.add(network);
      }
    }
  }

  /** Adds the swarm's networks, preferring the engine's description of node-local ones. */
  private static void add(
      ArrayNode all,
      SharedObjects shared,
      NetworkFilter filter,
      Map<String, JsonNode> made,
      ApiRequest request) {
    shared.networks().entrySet().stream()
        .filter(each -> !each.getValue().value().spec().predefined())
        .filter(each -> request.shows(Kind.NETWORK, each.getValue().value().spec().labels()))
        .filter(each -> filter.passes(each.getKey(), each.getValue().value()))
        .map(
            each -> {
              boolean spans = each.getValue().value().spec().spans();
              JsonNode here = spans ? null : made.get(each.getKey().value());
              return here == null
                  ? NetworkJson.listed(
                      each.getKey(), each.getValue().value(), shared.addresses(), request.version())
                  : here;
            })
        .forEach(all::add);
  }
}
