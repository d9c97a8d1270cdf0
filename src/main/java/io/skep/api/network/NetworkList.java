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
import io.skep.api.proxy.BackingNetworkJson;
import io.skep.api.proxy.LocalNetworks;
import io.skep.api.resource.FilterSet;
import io.skep.state.SharedObjects;
import io.skep.state.SwarmView;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Lists the networks of the swarm together with those of the local Docker Engine. A "backing"
 * network is the engine network that Skep creates on a node for a swarm network; {@code forClient}
 * rewrites its JSON to look like the swarm network. A view is a snapshot of the swarm's state, and
 * {@code shared()} is its part with the networks.
 */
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
        .forward(request)
        .thenApply(
            engineResponse ->
                BackingNetworkJson.parseBody(engineResponse) instanceof ArrayNode engineNetworks
                    ? ApiResponse.json(
                        200, merge(engineNetworks, new NetworkFilter(filters), request))
                    : engineResponse);
  }

  /** Lists the swarm's networks as of a past moment, without the engine's. */
  CompletionStage<ApiResponse> listPast(ApiRequest request, Supplier<SwarmView> view) {
    NetworkFilter filter = new NetworkFilter(new FilterSet(request.filters(400)));
    ArrayNode all = JsonNodeFactory.instance.arrayNode();
    addSwarmNetworks(all, view.get().shared(), filter, Map.of(), request);
    return CompletableFuture.completedFuture(ApiResponse.json(200, all));
  }

  private ArrayNode merge(ArrayNode engineNetworks, NetworkFilter filter, ApiRequest request) {
    ArrayNode engineOnly = JsonNodeFactory.instance.arrayNode();
    Map<String, JsonNode> backingBySwarmId = new HashMap<>();
    for (JsonNode each : engineNetworks) {
      BackingNetworkJson.swarmId(each)
          .ifPresentOrElse(
              id -> backingBySwarmId.put(id, BackingNetworkJson.forClient(each)),
              () -> engineOnly.add(BackingNetworkJson.forClient(each)));
      backingBySwarmId.remove(NetworkEngine.MESH_NETWORK_ID);
    }
    ArrayNode all = JsonNodeFactory.instance.arrayNode();
    lifecycle
        .activeSwarm()
        .map(swarm -> swarm.view().current().shared())
        .ifPresentOrElse(
            shared -> addSwarmNetworks(all, shared, filter, backingBySwarmId, request),
            () -> addReadableLocal(all, backingBySwarmId.values(), request));
    addReadableLocal(all, engineOnly, request);
    return all;
  }

  private static void addReadableLocal(
      ArrayNode all, Iterable<JsonNode> networks, ApiRequest request) {
    for (JsonNode network : networks) {
      Map<String, String> labels = new HashMap<>();
      network.path("Labels").forEachEntry((key, value) -> labels.put(key, value.asText()));
      if (request.canRead(Kind.NETWORK, labels)) {
        all.add(network);
      }
    }
  }

  /** Adds the swarm's networks, preferring the engine's description of node-local ones. */
  private static void addSwarmNetworks(
      ArrayNode all,
      SharedObjects shared,
      NetworkFilter filter,
      Map<String, JsonNode> backingBySwarmId,
      ApiRequest request) {
    shared.networks().entrySet().stream()
        .filter(each -> !each.getValue().value().spec().predefined())
        .filter(each -> request.canRead(Kind.NETWORK, each.getValue().value().spec().labels()))
        .filter(each -> filter.matches(each.getKey(), each.getValue().value()))
        .map(
            each -> {
              boolean isOverlay = each.getValue().value().spec().usesOverlayDriver();
              JsonNode backing = isOverlay ? null : backingBySwarmId.get(each.getKey().value());
              return backing == null
                  ? NetworkJson.forList(
                      each.getKey(), each.getValue().value(), shared.addresses(), request.version())
                  : backing;
            })
        .forEach(all::add);
  }
}
