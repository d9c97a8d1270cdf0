package io.skep.api.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NodeResolver;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.engine.TaskLabels;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.http.message.Headers;
import io.skep.model.UrlText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Sends network requests to the local Docker Engine, at the client's API version. A <em>backing
 * network</em> is an engine network that Skep has created on this node for a swarm network.
 */
public final class LocalNetworks {
  private static final int SHORT_ID_LENGTH = 12;

  private final EngineProxy engineProxy;
  private final Handler creation;

  public LocalNetworks(EngineProxy engineProxy) {
    this.engineProxy = engineProxy;
    this.creation = new NetworkCreation(engineProxy);
  }

  public CompletionStage<ApiResponse> forward(ApiRequest request) {
    return RelayedRequests.send(engineProxy, request, request.rawQuery(), request.body())
        .thenApply(RelayedRequests::toResponse);
  }

  /** Creates a network, with the rules of the API version that the client requested. */
  public CompletionStage<ApiResponse> create(ApiRequest request) {
    return creation.handle(request);
  }

  /** Inspects an engine network; a backing network is shown as its swarm network. */
  public CompletionStage<ApiResponse> inspect(ApiRequest request) {
    return forward(request).thenApply(BackingNetworkJson::forClient);
  }

  /** Prunes the engine's networks, except backing networks. */
  public CompletionStage<ApiResponse> prune(ApiRequest request) {
    // Malformed filters get status 400.
    Map<String, List<String>> filters = new TreeMap<>(request.filters(400));
    // Not added to a client's own "label!" list: the engine skips only networks with all of them.
    filters.putIfAbsent("label!", List.of(TaskLabels.NETWORK_ID));
    String query = "filters=" + UrlText.encode(Json.line(filters).utf8String().strip());
    return RelayedRequests.send(engineProxy, request, query, request.body())
        .thenApply(RelayedRequests::toResponse);
  }

  /** Finds an engine network by name or ID; responds with 404 for a backing network. */
  public CompletionStage<ApiResponse> find(ApiRequest request, String name) {
    return get(request, "/networks/" + UrlText.encode(name))
        .thenApply(
            found ->
                BackingNetworkJson.swarmId(BackingNetworkJson.parseBody(found)).isEmpty()
                    ? found
                    : ApiResponse.error(404, "network " + name + " not found"));
  }

  /** Inspects the backing network of a swarm network; empty if this node has none. */
  public CompletionStage<Optional<ApiResponse>> inspectBacking(
      ApiRequest request, String name, String id) {
    return inspectIfBacking(request, name, id)
        .thenCompose(
            found ->
                found.isPresent()
                    ? CompletableFuture.completedFuture(found)
                    : inspectIfBacking(request, OverlayNames.disambiguatedName(name, id), id));
  }

  private CompletionStage<Optional<ApiResponse>> inspectIfBacking(
      ApiRequest request, String name, String id) {
    return get(request, "/networks/" + UrlText.encode(name))
        .thenApply(
            found ->
                BackingNetworkJson.swarmId(BackingNetworkJson.parseBody(found))
                        .filter(id::equals)
                        .isPresent()
                    ? Optional.of(BackingNetworkJson.forClient(found))
                    : Optional.empty());
  }

  /**
   * A backing network.
   *
   * @param name the name on the engine
   * @param swarmName the name in the swarm; differs if a local network already has that name
   * @param legacyDnsAddresses the DNS addresses of an internal overlay that Skep 0.2.0 created
   */
  public record Backing(
      String name,
      String swarmId,
      String swarmName,
      boolean overlay,
      List<String> legacyDnsAddresses) {
    private static Backing of(JsonNode network) {
      String name = network.path("Name").asText();
      return new Backing(
          name,
          BackingNetworkJson.swarmId(network).orElse(""),
          network.path("Labels").path(TaskLabels.NETWORK_NAME).asText(name),
          OverlayNames.isOverlayBridge(
              network.path("Options").path(OverlayNames.BRIDGE_NAME_OPTION).asText()),
          NodeResolver.legacyAddresses(network));
    }
  }

  /** Lists the backing networks, without that of the routing mesh. */
  public CompletionStage<List<Backing>> listBacking(ApiRequest request) {
    String filters = UrlText.encode("{\"label\":[\"" + TaskLabels.NETWORK_ID + "\"]}");
    return get(request, "/networks?filters=" + filters)
        .thenApply(
            all ->
                BackingNetworkJson.parseBody(all)
                    .valueStream()
                    .map(Backing::of)
                    .filter(
                        each ->
                            !List.of("", NetworkEngine.MESH_NETWORK_ID).contains(each.swarmId()))
                    .toList());
  }

  /**
   * Finds a backing network by its name on the engine, or by the swarm network's ID or short ID.
   * The name in the swarm also matches, unless a local network has that name.
   */
  public CompletionStage<Optional<Backing>> findBacking(ApiRequest request, String nameOrId) {
    return listBacking(request)
        .thenCompose(
            all -> {
              Optional<Backing> found =
                  all.stream()
                      .filter(
                          each ->
                              each.name().equals(nameOrId)
                                  || each.swarmId().equals(nameOrId)
                                  || (nameOrId.length() >= SHORT_ID_LENGTH
                                      && each.swarmId().startsWith(nameOrId)))
                      .findFirst();
              Optional<Backing> bySwarmName =
                  all.stream().filter(each -> each.swarmName().equals(nameOrId)).findFirst();
              return found.isPresent() || bySwarmName.isEmpty()
                  ? CompletableFuture.completedFuture(found)
                  : find(request, nameOrId)
                      .thenApply(local -> bySwarmName.filter(it -> local.status() == 404));
            });
  }

  public CompletionStage<ApiResponse> connect(
      ApiRequest request, String network, String container, JsonNode endpoint) {
    ObjectNode body = Json.object().put("Container", container);
    body.set("EndpointConfig", endpoint);
    return post(request, network, "connect", body);
  }

  public CompletionStage<ApiResponse> disconnect(
      ApiRequest request, String network, JsonNode body) {
    return post(request, network, "disconnect", body);
  }

  private CompletionStage<ApiResponse> post(
      ApiRequest request, String network, String action, JsonNode body) {
    Headers json = new Headers(List.of(new Headers.Header("Content-Type", "application/json")));
    String path = "/networks/" + UrlText.encode(network) + "/" + action;
    return engineProxy
        .send("POST", request.version(), path, json, Json.line(body))
        .thenApply(RelayedRequests::toResponse);
  }

  public CompletionStage<ApiResponse> remove(ApiRequest request, String id) {
    return engineProxy
        .delete(request.version(), "/networks/" + UrlText.encode(id))
        .thenApply(RelayedRequests::toResponse);
  }

  /** Inspects a managed plugin; the engine does not find a legacy one. */
  public CompletionStage<ApiResponse> inspectPlugin(ApiRequest request, String name) {
    return get(request, "/plugins/" + UrlText.encode(name) + "/json");
  }

  public CompletionStage<ApiResponse> inspectContainer(ApiRequest request, String name) {
    return get(request, "/containers/" + UrlText.encode(name) + "/json");
  }

  /** Removes a container that has just been created, with its anonymous volumes. */
  public CompletionStage<ApiResponse> removeContainer(ApiRequest request, String id) {
    return engineProxy
        .delete(request.version(), "/containers/" + UrlText.encode(id) + "?force=1&v=1")
        .thenApply(RelayedRequests::toResponse);
  }

  private CompletionStage<ApiResponse> get(ApiRequest request, String path) {
    return engineProxy.get(request.version(), path).thenApply(RelayedRequests::toResponse);
  }
}
