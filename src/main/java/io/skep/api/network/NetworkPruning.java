package io.skep.api.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.proxy.LocalNetworks;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.FilterSet;
import io.skep.entity.CommandResult;
import io.skep.entity.network.Network;
import io.skep.entity.network.NetworkCommand.RemoveNetwork;
import io.skep.model.NetworkId;
import io.skep.model.spec.NetworkSpec;
import io.skep.state.Endpoints;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Removes unused networks, both of the engine and of the swarm. */
final class NetworkPruning implements Handler {
  private final LocalNetworks local;
  private final SwarmLifecycle lifecycle;
  private final ManagerGate gate;

  NetworkPruning(LocalNetworks local, SwarmLifecycle lifecycle) {
    this.local = local;
    this.lifecycle = lifecycle;
    this.gate = new ManagerGate(lifecycle);
  }

  /** Prunes the engine's networks first, then those of the swarm that no service uses. */
  @Override
  public CompletionStage<ApiResponse> handle(ApiRequest request) {
    FilterSet filters = new FilterSet(request.filters(400)); // 400: the HTTP status if malformed
    return local
        .prune(request)
        .thenCompose(
            engineResponse ->
                engineResponse.status() != 200 || lifecycle.activeSwarm().isEmpty()
                    ? CompletableFuture.completedFuture(engineResponse)
                    : gate.onLeader(leaderRequest -> pruneSwarmNetworks(leaderRequest, filters))
                        .handle(request)
                        .thenApply(swarmResponse -> merge(engineResponse, swarmResponse)));
  }

  private CompletionStage<ApiResponse> pruneSwarmNetworks(ApiRequest request, FilterSet filters) {
    ActiveSwarm swarm = gate.activeSwarm();
    SwarmView view = swarm.view().current();
    List<CompletableFuture<Optional<String>>> removals = new ArrayList<>();
    for (Map.Entry<NetworkId, Versioned<Network>> each : view.shared().networks().entrySet()) {
      NetworkSpec spec = each.getValue().value().spec();
      // predefined: host or bridge
      if (spec.predefined() || spec.ingress() || !new NetworkFilter(filters).allowsPruning(spec)) {
        continue;
      }
      boolean used =
          view.services().values().stream()
              .flatMap(service -> Endpoints.networks(service.value().spec()).stream())
              .anyMatch(attached -> each.getKey().value().equals(attached.target()));
      if (!used) {
        removals.add(
            swarm
                .commands()
                .network(each.getKey(), new RemoveNetwork(), ErrorResponses.commandMeta(request))
                .thenApply(
                    commandResult ->
                        Optional.ofNullable(spec.name())
                            .filter(
                                n ->
                                    commandResult instanceof CommandResult.Done done
                                        && done.changed()))
                .toCompletableFuture());
      }
    }
    return CompletableFuture.allOf(removals.toArray(CompletableFuture[]::new))
        .thenApply(
            all -> {
              ArrayNode names = JsonNodeFactory.instance.arrayNode();
              removals.forEach(each -> each.join().ifPresent(names::add));
              ObjectNode body = JsonNodeFactory.instance.objectNode();
              body.set("NetworksDeleted", names);
              return ApiResponse.json(200, body);
            });
  }

  private static ApiResponse merge(ApiResponse engineResponse, ApiResponse swarmResponse) {
    ArrayNode names = JsonNodeFactory.instance.arrayNode();
    for (ApiResponse each : List.of(swarmResponse, engineResponse)) {
      try {
        JsonNode tree = Json.tree(((ApiResponse.InMemory) each.body()).bytes());
        tree.path("NetworksDeleted").forEach(names::add);
      } catch (IOException e) {
        throw new ApiException(502, "the engine's answer is no JSON: " + e.getMessage());
      }
    }
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    body.set("NetworksDeleted", names.isEmpty() ? null : names);
    return ApiResponse.json(200, body);
  }
}
