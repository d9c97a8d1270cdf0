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

/** Requests about networks, forwarded to the local engine at the client's API version. */
public final class LocalNetworks {
  /** The length of ids as clients print them. */
  private static final int SHORT_ID = 12;

  private final EngineProxy engineProxy;
  private final Handler creation;

  /** Uses this engine. */
  public LocalNetworks(EngineProxy engineProxy) {
    this.engineProxy = engineProxy;
    this.creation = new NetworkCreation(engineProxy);
  }

  /** The engine's response to the unchanged request. */
  public CompletionStage<ApiResponse> answer(ApiRequest request) {
    return RelayedRequests.send(engineProxy, request, request.rawQuery(), request.body())
        .thenApply(RelayedRequests::answer);
  }

  /** Creates a network, with the rules of the API version that the client requested. */
  public CompletionStage<ApiResponse> create(ApiRequest request) {
    return creation.handle(request);
  }

  /** Inspects a network of the engine, excluding those created for tasks. */
  public CompletionStage<ApiResponse> inspect(ApiRequest request) {
    return answer(request).thenApply(MadeNetwork::shown);
  }

  /** Prunes the engine's networks, except those created for tasks. */
  public CompletionStage<ApiResponse> prune(ApiRequest request) {
    Map<String, List<String>> filters = new TreeMap<>(request.filters(400));
    // The engine spares only what has all of these labels, so a second one would spare nothing.
    filters.putIfAbsent("label!", List.of(TaskLabels.NETWORK_ID));
    String query = "filters=" + UrlText.encode(Json.line(filters).utf8String().strip());
    return RelayedRequests.send(engineProxy, request, query, request.body())
        .thenApply(RelayedRequests::answer);
  }

  /** Finds a network of the engine by name or id, excluding those created for tasks. */
  public CompletionStage<ApiResponse> find(ApiRequest request, String name) {
    return about(request, "/networks/" + UrlText.encode(name))
        .thenApply(
            found ->
                MadeNetwork.swarmId(MadeNetwork.tree(found)).isEmpty()
                    ? found
                    : ApiResponse.error(404, "network " + name + " not found"));
  }

  /** Details of a swarm network on this node; empty if no task on this node uses it. */
  public CompletionStage<Optional<ApiResponse>> made(ApiRequest request, String name, String id) {
    return inspected(request, name, id)
        .thenCompose(
            found ->
                found.isPresent()
                    ? CompletableFuture.completedFuture(found)
                    : inspected(request, OverlayNames.besideLocal(name, id), id));
  }

  private CompletionStage<Optional<ApiResponse>> inspected(
      ApiRequest request, String name, String id) {
    return about(request, "/networks/" + UrlText.encode(name))
        .thenApply(
            found ->
                MadeNetwork.swarmId(MadeNetwork.tree(found)).filter(id::equals).isPresent()
                    ? Optional.of(MadeNetwork.shown(found))
                    : Optional.empty());
  }

  /**
   * A network that was created on this node for one of the swarm.
   *
   * @param name on the engine
   * @param swarmName differs from that if a local network has it
   * @param oldAddresses see {@link NodeResolver#oldAddresses}
   */
  public record Made(
      String name, String swarmId, String swarmName, boolean overlay, List<String> oldAddresses) {
    private static Made of(JsonNode network) {
      String name = network.path("Name").asText();
      return new Made(
          name,
          MadeNetwork.swarmId(network).orElse(""),
          network.path("Labels").path(TaskLabels.NETWORK_NAME).asText(name),
          OverlayNames.isOverlay(network.path("Options").path(OverlayNames.BRIDGE).asText()),
          NodeResolver.oldAddresses(network));
    }
  }

  /** Lists such networks. */
  public CompletionStage<List<Made>> allMade(ApiRequest request) {
    String filters = UrlText.encode("{\"label\":[\"" + TaskLabels.NETWORK_ID + "\"]}");
    return about(request, "/networks?filters=" + filters)
        .thenApply(
            all ->
                MadeNetwork.tree(all)
                    .valueStream()
                    .map(Made::of)
                    .filter(each -> !List.of("", NetworkEngine.MESH).contains(each.swarmId()))
                    .toList());
  }

  /**
   * Finds such a network by its name on the engine, or by the id of the swarm's one or the begin of
   * that. Its name in the swarm counts unless a local network has it.
   */
  public CompletionStage<Optional<Made>> madeFor(ApiRequest request, String asked) {
    return allMade(request)
        .thenCompose(
            all -> {
              Optional<Made> found =
                  all.stream()
                      .filter(
                          each ->
                              each.name().equals(asked)
                                  || each.swarmId().equals(asked)
                                  || (asked.length() >= SHORT_ID
                                      && each.swarmId().startsWith(asked)))
                      .findFirst();
              Optional<Made> twin =
                  all.stream().filter(each -> each.swarmName().equals(asked)).findFirst();
              return found.isPresent() || twin.isEmpty()
                  ? CompletableFuture.completedFuture(found)
                  : find(request, asked).thenApply(own -> twin.filter(it -> own.status() == 404));
            });
  }

  /** Connects a container to a network of the engine. */
  public CompletionStage<ApiResponse> connect(
      ApiRequest request, String network, String container, JsonNode endpoint) {
    ObjectNode body = Json.object().put("Container", container);
    body.set("EndpointConfig", endpoint);
    return change(request, network, "connect", body);
  }

  /** Disconnects a container from a network of the engine. */
  public CompletionStage<ApiResponse> disconnect(
      ApiRequest request, String network, JsonNode body) {
    return change(request, network, "disconnect", body);
  }

  private CompletionStage<ApiResponse> change(
      ApiRequest request, String network, String action, JsonNode body) {
    Headers json = new Headers(List.of(new Headers.Header("Content-Type", "application/json")));
    String path = "/networks/" + UrlText.encode(network) + "/" + action;
    return engineProxy
        .send("POST", request.version(), path, json, Json.line(body))
        .thenApply(RelayedRequests::answer);
  }

  /** Removes a network of the engine. */
  public CompletionStage<ApiResponse> remove(ApiRequest request, String id) {
    return engineProxy
        .delete(request.version(), "/networks/" + UrlText.encode(id))
        .thenApply(RelayedRequests::answer);
  }

  /** Inspects a managed plugin; the engine does not find a legacy one. */
  public CompletionStage<ApiResponse> plugin(ApiRequest request, String name) {
    return about(request, "/plugins/" + UrlText.encode(name) + "/json");
  }

  /** Inspects a container by name or id. */
  public CompletionStage<ApiResponse> container(ApiRequest request, String name) {
    return about(request, "/containers/" + UrlText.encode(name) + "/json");
  }

  /** Removes a container that has just been created, with its anonymous volumes. */
  public CompletionStage<ApiResponse> removeContainer(ApiRequest request, String id) {
    return engineProxy
        .delete(request.version(), "/containers/" + UrlText.encode(id) + "?force=1&v=1")
        .thenApply(RelayedRequests::answer);
  }

  private CompletionStage<ApiResponse> about(ApiRequest request, String path) {
    return engineProxy.get(request.version(), path).thenApply(RelayedRequests::answer);
  }
}
