package io.skep.api.volume;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Verb;
import io.skep.api.gate.Gate;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.AsOf;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.proxy.LocalVolumeRequests;
import io.skep.api.proxy.MadeNetwork;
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
 * Docker's {@code /volumes} routes. A request goes to the cluster volumes or to the local engine,
 * as {@link VolumeScope} has decided beforehand.
 */
public final class VolumeRoutes {
  private final LocalVolumeRequests local;
  private final SwarmLifecycle lifecycle;
  private final Gate gate;
  private final VolumeChanges changes;

  public VolumeRoutes(EngineProxy engineProxy, SwarmLifecycle lifecycle, Duration keyMemory) {
    this.local = new LocalVolumeRequests(engineProxy);
    this.lifecycle = lifecycle;
    this.gate = new Gate(lifecycle);
    this.changes = new VolumeChanges(gate, keyMemory);
  }

  /** Adds the routes. The operator decorates the handler that removes a local volume. */
  public void addTo(Router.Builder routes, UnaryOperator<Handler> removing) {
    routes
        .get("/volumes", either(this::list, local::answer))
        .post("/volumes/create", either(changes.creating(), local::answer))
        .get(
            "/volumes/{name}", either(gate.viewing(gate.ofView(VolumeRoutes::one)), this::ofEngine))
        .on("PUT", "/volumes/{name}", this::update)
        .delete("/volumes/{name}", either(changes.removing(), removing.apply(this::ofEngine)));
  }

  private static Handler either(Handler ofCluster, Handler ofEngine) {
    return request ->
        (VolumeScope.isCluster(request.headers()) ? ofCluster : ofEngine).handle(request);
  }

  /** Forwards to the engine. A 404 gets Swarm's message if a cluster volume could be meant. */
  private CompletionStage<ApiResponse> ofEngine(ApiRequest request) {
    boolean mayBeCluster =
        VolumeScope.isRecent(request.version()) && lifecycle.manager().isPresent();
    return local
        .answer(request)
        .thenApply(
            engines ->
                mayBeCluster && engines.status() == 404
                    ? ApiResponse.error(404, "volume " + request.variable("name") + " not found")
                    : engines);
  }

  private CompletionStage<ApiResponse> list(ApiRequest request) {
    boolean isPast = AsOf.of(request.query(), request.headers()).isPresent();
    return isPast || !request.shown().allow(new Action(Verb.READ, Kind.VOLUME))
        ? gate.viewing(gate.ofView(VolumeRoutes::clusterList)).handle(request)
        : wholeList(request);
  }

  /** Waits until this manager's view is current; completes with the failure, or empty if none. */
  private CompletionStage<Optional<Throwable>> caughtUp(ApiRequest request) {
    return gate.upToDate(request)
        .handle(
            (_, why) ->
                Optional.ofNullable(why).map(it -> Objects.requireNonNullElse(it.getCause(), it)));
  }

  private CompletionStage<ApiResponse> wholeList(ApiRequest request) {
    return local
        .answer(request)
        .thenCombine(
            caughtUp(request),
            (engines, trouble) -> {
              if (engines.status() != 200
                  || !(MadeNetwork.tree(engines) instanceof ObjectNode all)) {
                return engines;
              }
              trouble.ifPresentOrElse(
                  why ->
                      all.withArray("/Warnings", JsonNode.OverwriteMode.NULLS, true)
                          .add(String.valueOf(why.getMessage())),
                  () -> addVolumes(all, gate.manager().view().current(), request));
              return ApiResponse.json(200, all);
            });
  }

  private static CompletionStage<ApiResponse> clusterList(
      ApiRequest request, Supplier<SwarmView> view) {
    ObjectNode all = Json.object();
    all.putArray("Volumes");
    addVolumes(all.putNull("Warnings"), view.get(), request);
    return CompletableFuture.completedFuture(ApiResponse.json(200, all));
  }

  private static void addVolumes(ObjectNode all, SwarmView view, ApiRequest request) {
    for (VolumeId id : VolumeLookup.selected(view, new FilterSet(request.filters(400)))) {
      if (VolumeLookup.isShown(view.shared().volumes().get(id).orElseThrow(), request)) {
        all.withArray("/Volumes", JsonNode.OverwriteMode.NULLS, true).add(VolumeJson.of(view, id));
      }
    }
  }

  private static CompletionStage<ApiResponse> one(ApiRequest request, Supplier<SwarmView> source) {
    SwarmView view = source.get();
    VolumeId id = VolumeLookup.find(view, request.variable("name"));
    return CompletableFuture.completedFuture(ApiResponse.json(200, VolumeJson.of(view, id)));
  }

  private CompletionStage<ApiResponse> update(ApiRequest request) {
    if (lifecycle.manager().isEmpty()) {
      throw new ApiException(
          503, "volume update only valid for cluster volumes, but swarm is unavailable");
    }
    return changes.updating().handle(request);
  }
}
