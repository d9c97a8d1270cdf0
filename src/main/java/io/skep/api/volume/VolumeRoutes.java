package io.skep.api.volume;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.Gate;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.gate.ViewHandler;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.AsOf;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.proxy.LocalVolumeRequests;
import io.skep.api.proxy.MadeNetwork;
import io.skep.api.resource.FilterSet;
import io.skep.api.resource.LimitedReads;
import io.skep.model.VolumeId;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Docker's routes for volumes. A local volume comes before a cluster volume of its name; workers
 * and clients before API 1.42 see only local ones.
 */
public final class VolumeRoutes {
  private static final ApiVersion CLUSTER_VOLUMES = new ApiVersion(1, 42);

  private final LocalVolumeRequests local;
  private final SwarmLifecycle lifecycle;
  private final Gate gate;
  private final VolumeChanges changes;

  public VolumeRoutes(EngineProxy engineProxy, SwarmLifecycle lifecycle) {
    this.local = new LocalVolumeRequests(engineProxy);
    this.lifecycle = lifecycle;
    this.gate = new Gate(lifecycle);
    this.changes = new VolumeChanges(gate);
  }

  public void addTo(Router.Builder routes) {
    routes
        .get("/volumes", orPast(VolumeRoutes::pastList, orLocal(this::list)))
        .post("/volumes/create", this::create)
        .get("/volumes/{name}", orPast(VolumeRoutes::one, orLocal(this::inspect)))
        .on("PUT", "/volumes/{name}", this::update)
        .delete("/volumes/{name}", orLocal(this::remove));
  }

  private Handler orLocal(Handler handler) {
    return request ->
        isRecent(request) && lifecycle.manager().isPresent()
            ? handler.handle(request)
            : local.answer(request);
  }

  private static boolean isRecent(ApiRequest request) {
    return request.version().compareTo(CLUSTER_VOLUMES) >= 0;
  }

  /** Engines have no record of their past, so there only cluster volumes are shown. */
  private Handler orPast(ViewHandler past, Handler present) {
    Handler ofView = LimitedReads.reading(gate, gate.ofView(past));
    return request ->
        (AsOf.of(request.query(), request.headers()).isPresent() ? ofView : present)
            .handle(request);
  }

  private SwarmView view() {
    return gate.manager().view().current();
  }

  /** Completes with why this manager's view may be outdated; empty if it is not. */
  private CompletionStage<Optional<Throwable>> caughtUp(ApiRequest request) {
    return gate.upToDate(request)
        .handle(
            (_, why) ->
                Optional.ofNullable(why).map(it -> Objects.requireNonNullElse(it.getCause(), it)));
  }

  private CompletionStage<ApiResponse> list(ApiRequest request) {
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
                  () -> addVolumes(all, view(), request));
              return ApiResponse.json(200, all);
            });
  }

  private static CompletionStage<ApiResponse> pastList(
      ApiRequest request, Supplier<SwarmView> view) {
    ObjectNode all = Json.object();
    all.putArray("Volumes");
    addVolumes(all.putNull("Warnings"), view.get(), request);
    return CompletableFuture.completedFuture(ApiResponse.json(200, all));
  }

  private static void addVolumes(ObjectNode all, SwarmView view, ApiRequest request) {
    for (VolumeId id : VolumeLookup.selected(view, new FilterSet(request.filters(400)))) {
      all.withArray("/Volumes", JsonNode.OverwriteMode.NULLS, true).add(VolumeJson.of(view, id));
    }
  }

  private static CompletionStage<ApiResponse> one(ApiRequest request, Supplier<SwarmView> source) {
    SwarmView view = source.get();
    VolumeId id = VolumeLookup.find(view, request.variable("name"));
    return CompletableFuture.completedFuture(ApiResponse.json(200, VolumeJson.of(view, id)));
  }

  private CompletionStage<ApiResponse> inspect(ApiRequest request) {
    return local
        .answer(request)
        .thenCompose(
            engines ->
                engines.status() == 404
                    ? ifKnown(request, engines, asked -> one(asked, this::view))
                    : CompletableFuture.completedFuture(engines));
  }

  private CompletionStage<ApiResponse> remove(ApiRequest request) {
    boolean force = request.query().flag("force");
    return local
        .answer(request)
        .thenCompose(
            engines ->
                engines.status() == 404 || (force && engines.status() == 204)
                    ? ifKnown(request, engines, gate.leading(changes::remove))
                    : CompletableFuture.completedFuture(engines));
  }

  /** Without a leader, the engine's answer stands unless the name is known as a cluster volume. */
  private CompletionStage<ApiResponse> ifKnown(
      ApiRequest request, ApiResponse engines, Handler handler) {
    String asked = request.variable("name");
    return caughtUp(request)
        .thenCompose(
            trouble -> {
              if (!VolumeLookup.knows(view(), asked)) {
                return CompletableFuture.completedFuture(
                    engines.status() == 404 && trouble.isEmpty()
                        ? ApiResponse.error(404, "volume " + asked + " not found")
                        : engines);
              }
              return trouble.isPresent()
                  ? CompletableFuture.failedFuture(trouble.get())
                  : handler.handle(request);
            });
  }

  private CompletionStage<ApiResponse> create(ApiRequest request) {
    return isRecent(request) && asksForCluster(request)
        ? gate.leading(changes::create).handle(request)
        : local.answer(request);
  }

  /** What is no JSON is the engine's to refuse. Go matches the names of fields in any case. */
  private static boolean asksForCluster(ApiRequest request) {
    try {
      return Json.tree(request.body())
          .propertyStream()
          .anyMatch(
              it -> it.getKey().equalsIgnoreCase("ClusterVolumeSpec") && !it.getValue().isNull());
    } catch (IOException e) {
      return false;
    }
  }

  private CompletionStage<ApiResponse> update(ApiRequest request) {
    if (lifecycle.manager().isEmpty()) {
      throw new ApiException(
          503, "volume update only valid for cluster volumes, but swarm is unavailable");
    }
    return gate.leading(changes::update).handle(request);
  }
}
