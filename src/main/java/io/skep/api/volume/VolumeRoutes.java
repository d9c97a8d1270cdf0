package io.skep.api.volume;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Verb;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.AsOf;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.proxy.BackingNetworkJson;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.proxy.LocalVolumeRequests;
import io.skep.api.resource.FilterSet;
import io.skep.model.VolumeId;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Docker's {@code /volumes} routes. {@link VolumeScope} has decided whether a request is for the
 * local Docker Engine, or for the cluster volumes in the view (this manager's copy of the state).
 * {@link AsOf} asks for a past state, which only cluster volumes have.
 */
public final class VolumeRoutes {
  private final LocalVolumeRequests local;
  private final SwarmLifecycle lifecycle;
  private final ManagerGate gate;
  private final VolumeChanges changes;

  public VolumeRoutes(
      EngineProxy engineProxy, SwarmLifecycle lifecycle, Duration idempotencyKeyTtl) {
    this.local = new LocalVolumeRequests(engineProxy);
    this.lifecycle = lifecycle;
    this.gate = new ManagerGate(lifecycle);
    this.changes = new VolumeChanges(gate, idempotencyKeyTtl);
  }

  /** {@code wrapLocalRemove} decorates the handler that removes a local volume. */
  public void addTo(Router.Builder routes, UnaryOperator<Handler> wrapLocalRemove) {
    routes
        .get("/volumes", byScope(this::list, local::forward))
        .post("/volumes/create", byScope(changes.createHandler(), local::forward))
        .get(
            "/volumes/{name}",
            byScope(gate.onThisNode(gate.withView(VolumeRoutes::inspect)), this::forwardToEngine))
        .on("PUT", "/volumes/{name}", this::update)
        .delete(
            "/volumes/{name}",
            byScope(changes.removeHandler(), wrapLocalRemove.apply(this::forwardToEngine)));
  }

  private static Handler byScope(Handler clusterHandler, Handler localHandler) {
    return request ->
        (VolumeScope.isCluster(request.headers()) ? clusterHandler : localHandler).handle(request);
  }

  /** Forwards to the engine. A 404 gets Swarm's message if a cluster volume could be meant. */
  private CompletionStage<ApiResponse> forwardToEngine(ApiRequest request) {
    boolean mayBeCluster =
        VolumeScope.supportsClusterVolumes(request.version())
            && lifecycle.activeSwarm().isPresent();
    return local
        .forward(request)
        .thenApply(
            engineResponse ->
                mayBeCluster && engineResponse.status() == 404
                    ? ApiResponse.error(404, "volume " + request.variable("name") + " not found")
                    : engineResponse);
  }

  private CompletionStage<ApiResponse> list(ApiRequest request) {
    boolean isHistorical = AsOf.of(request.query(), request.headers()).isPresent();
    return isHistorical || !request.readRights().allows(new Action(Verb.READ, Kind.VOLUME))
        ? gate.onThisNode(gate.withView(VolumeRoutes::listCluster)).handle(request)
        : listLocalAndCluster(request);
  }

  /** Waits until this manager's view is current; completes with the failure, or empty if none. */
  private CompletionStage<Optional<Throwable>> awaitCurrentView(ApiRequest request) {
    return gate.upToDate(request)
        .handle(
            (_, failure) ->
                Optional.ofNullable(failure)
                    .map(it -> Objects.requireNonNullElse(it.getCause(), it)));
  }

  private CompletionStage<ApiResponse> listLocalAndCluster(ApiRequest request) {
    return local
        .forward(request)
        .thenCombine(
            awaitCurrentView(request),
            (engineResponse, viewFailure) -> {
              if (engineResponse.status() != 200
                  || !(BackingNetworkJson.parseBody(engineResponse) instanceof ObjectNode body)) {
                return engineResponse;
              }
              viewFailure.ifPresentOrElse(
                  failure ->
                      body.withArray("/Warnings", JsonNode.OverwriteMode.NULLS, true)
                          .add(String.valueOf(failure.getMessage())),
                  () -> addVolumes(body, gate.activeSwarm().view().current(), request));
              return ApiResponse.json(200, body);
            });
  }

  private static CompletionStage<ApiResponse> listCluster(
      ApiRequest request, Supplier<SwarmView> view) {
    ObjectNode body = Json.object();
    body.putArray("Volumes");
    addVolumes(body.putNull("Warnings"), view.get(), request);
    return CompletableFuture.completedFuture(ApiResponse.json(200, body));
  }

  private static void addVolumes(ObjectNode body, SwarmView view, ApiRequest request) {
    // Malformed filters get the status 400.
    for (VolumeId id : VolumeLookup.filter(view, new FilterSet(request.filters(400)))) {
      if (VolumeLookup.isVisible(view.shared().volumes().get(id).orElseThrow(), request)) {
        body.withArray("/Volumes", JsonNode.OverwriteMode.NULLS, true).add(VolumeJson.of(view, id));
      }
    }
  }

  private static CompletionStage<ApiResponse> inspect(
      ApiRequest request, Supplier<SwarmView> viewSupplier) {
    SwarmView view = viewSupplier.get();
    VolumeId id = VolumeLookup.find(view, request.variable("name"));
    return CompletableFuture.completedFuture(ApiResponse.json(200, VolumeJson.of(view, id)));
  }

  private CompletionStage<ApiResponse> update(ApiRequest request) {
    if (lifecycle.activeSwarm().isEmpty()) {
      throw new ApiException(
          503, "volume update only valid for cluster volumes, but swarm is unavailable");
    }
    return changes.updateHandler().handle(request);
  }
}
