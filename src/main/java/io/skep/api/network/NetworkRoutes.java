package io.skep.api.network;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.LocalNodeState;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.gate.ViewHandler;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.AsOf;
import io.skep.api.http.Handler;
import io.skep.api.http.Router;
import io.skep.api.json.DockerMapper;
import io.skep.api.json.JsonContentType;
import io.skep.api.json.JsonResponses;
import io.skep.api.proxy.BackingNetworkJson;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.proxy.LocalNetworks;
import io.skep.api.proxy.NetworkCreation;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.LimitedReads;
import io.skep.api.resource.Mutations;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.resource.ObjectLookup.Found;
import io.skep.entity.network.Network;
import io.skep.entity.network.NetworkCommand.CreateNetwork;
import io.skep.model.EntityKind;
import io.skep.model.NetworkId;
import io.skep.model.ObjectRejection.NotFound;
import io.skep.model.spec.NetworkRequest;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.validation.NetworkSpecs;
import io.skep.state.SharedObjects;
import io.skep.state.SubnetOverlap;
import io.skep.state.SwarmView;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The {@code /networks} routes, for networks of the swarm and of the local engine. A swarm network
 * that is in use on this node has a backing network on the engine. The view is the swarm's state;
 * only managers have one.
 */
public final class NetworkRoutes {
  /** The length of ids as clients print them. */
  private static final int SHORT_ID_LENGTH = 12;

  private final LocalNetworks local;
  private final SwarmLifecycle lifecycle;
  private final ManagerGate gate;
  private final NetworkNameConflicts nameConflicts;

  NetworkRoutes(EngineProxy engineProxy, SwarmLifecycle lifecycle) {
    this.local = new LocalNetworks(engineProxy);
    this.lifecycle = lifecycle;
    this.gate = new ManagerGate(lifecycle);
    this.nameConflicts = new NetworkNameConflicts(local);
  }

  /** Adds the routes; outside a swarm all requests go to the engine. */
  public static void add(Router.Builder routes, EngineProxy engineProxy, SwarmLifecycle lifecycle) {
    NetworkRoutes networks = new NetworkRoutes(engineProxy, lifecycle);
    NetworkAttachments attachments =
        new NetworkAttachments(networks.local, lifecycle, networks::findForAttachment);
    EngineNetworkFallback fallback = new EngineNetworkFallback(networks.gate, networks.local);
    NetworkList list = new NetworkList(networks.local, lifecycle);
    routes
        .get("/networks", networks.withAsOf(list::listPast, fallback.orEngine(list)))
        .post("/networks/create", networks::create)
        .post("/networks/prune", new NetworkPruning(networks.local, lifecycle))
        .get(
            "/networks/{id}",
            networks.withAsOf(NetworkRoutes::inspectPast, fallback.orEngine(networks::inspect)))
        .delete("/networks/{id}", fallback.orEngine(networks::remove))
        .post("/networks/{id}/connect", fallback.orEngine(attachments::connect))
        .post("/networks/{id}/disconnect", fallback.orEngine(attachments::disconnect));
  }

  private Optional<ActiveSwarm> swarm() {
    return lifecycle.activeSwarm();
  }

  /** Serves requests for a past state with swarm networks only, since engines keep no history. */
  private Handler withAsOf(ViewHandler past, Handler current) {
    Handler ofView = LimitedReads.localIfRestricted(gate, gate.withView(past));
    return request ->
        AsOf.of(request.query(), request.headers()).isPresent()
            ? ofView.handle(request)
            : current.handle(request);
  }

  private static CompletionStage<ApiResponse> inspectPast(
      ApiRequest request, Supplier<SwarmView> source) {
    SwarmView view = source.get();
    String nameOrId = request.variable("id");
    Found<NetworkId, Network> found =
        findExact(view, nameOrId, true).orElseGet(() -> find(view, nameOrId));
    ApiResponse description = describe(request, found, view);
    return CompletableFuture.completedFuture(
        found.value().spec().usesOverlayDriver()
            ? withOverlayDetails(request, description, found, view, Optional.empty())
            : description);
  }

  private CompletionStage<ApiResponse> inspect(ApiRequest request) {
    String nameOrId = request.variable("id");
    String scope = request.query().text("scope");
    Optional<SwarmView> view = swarm().map(swarm -> swarm.view().current());
    if (view.isEmpty() && !scope.equals("local")) {
      return local
          .findBacking(request, nameOrId)
          .thenCompose(
              backing ->
                  backing.isEmpty()
                      ? local.inspect(request)
                      : local
                          .inspectBacking(request, backing.get().name(), backing.get().swarmId())
                          .thenCompose(
                              description ->
                                  description
                                      .map(CompletableFuture::completedStage)
                                      .orElseGet(() -> local.inspect(request))));
    }
    if (view.isEmpty() || scope.equals("local")) {
      return local.inspect(request);
    }
    if (!scope.isEmpty() && !scope.equals("swarm")) {
      throw new ApiException(404, "network " + nameOrId + " not found");
    }
    Optional<Found<NetworkId, Network>> exact =
        findExact(view.get(), nameOrId, scope.equals("swarm"));
    if (scope.equals("swarm")) {
      return inspectSwarmNetwork(
          request, exact.orElseGet(() -> find(view.get(), nameOrId)), view.get());
    }
    if (exact.isPresent()) {
      String message = "2 matches found based on name: network " + nameOrId + " is ambiguous";
      return nameConflicts.unlessAmbiguous(
          request,
          exact.get().id().value(),
          message,
          () -> inspectSwarmNetwork(request, exact.get(), view.get()));
    }
    // A leftover backing network of a removed swarm network counts as not found.
    return local
        .find(request, nameOrId)
        .thenCompose(
            engineResponse ->
                engineResponse.status() == 404
                    ? inspectSwarmNetwork(request, find(view.get(), nameOrId), view.get())
                    : local.inspect(request));
  }

  /** Describes a swarm network, with details from its backing network on this node, if any. */
  private CompletionStage<ApiResponse> inspectSwarmNetwork(
      ApiRequest request, Found<NetworkId, Network> found, SwarmView view) {
    ApiResponse base = describe(request, found, view);
    NetworkSpec spec = found.value().spec();
    if (spec.predefined()) {
      return CompletableFuture.completedFuture(base);
    }
    return local
        .inspectBacking(request, found.value().name(), found.id().value())
        .thenApply(
            backing ->
                spec.usesOverlayDriver()
                    ? withOverlayDetails(request, base, found, view, backing)
                    : backing.orElse(base));
  }

  /** Adds an overlay's containers (as in Docker, only this node's), peers and services. */
  private static ApiResponse withOverlayDetails(
      ApiRequest request,
      ApiResponse base,
      Found<NetworkId, Network> found,
      SwarmView view,
      Optional<ApiResponse> backing) {
    if (!(BackingNetworkJson.parseBody(base) instanceof ObjectNode description)) {
      return base;
    }
    OverlayDetails details = new OverlayDetails(view, found.id());
    // Docker has {} instead of null here if the network is in use on this node, as ingress is.
    if (backing.isPresent() || found.value().spec().ingress()) {
      description.withObjectProperty("Containers");
      description.withObjectProperty("Labels");
    }
    backing
        .map(BackingNetworkJson::parseBody)
        .filter(backingJson -> backingJson.hasNonNull("Containers"))
        .ifPresent(backingJson -> description.set("Containers", backingJson.get("Containers")));
    if (!details.peers().isEmpty()) {
      description.set("Peers", details.peers());
    }
    ObjectNode services = details.services();
    if (request.query().flag("verbose") && !services.isEmpty()) {
      description.set("Services", services);
    }
    return ApiResponse.json(200, description);
  }

  private static ApiResponse describe(
      ApiRequest request, Found<NetworkId, Network> found, SwarmView view) {
    return JsonResponses.one(
        NetworkJson.forInspect(
            found.id(), found.value(), view.shared().addresses(), request.version()));
  }

  /** Finds by exact ID or name; {@code predefined} includes networks such as {@code host}. */
  static Optional<Found<NetworkId, Network>> findExact(
      SwarmView view, String nameOrId, boolean predefined) {
    SharedObjects shared = view.shared();
    return shared
        .named(EntityKind.NETWORK, nameOrId)
        .or(() -> Optional.of(nameOrId).filter(text -> !text.isEmpty()))
        .map(NetworkId::new)
        .flatMap(id -> Optional.ofNullable(shared.networks().get(id)).map(e -> new Found<>(id, e)))
        .filter(found -> predefined || !found.value().spec().predefined());
  }

  public static Found<NetworkId, Network> find(SwarmView view, String nameOrId) {
    return ObjectLookup.byId(view.shared().networks(), NetworkId::new, nameOrId)
        .orElseGet(
            () ->
                ObjectLookup.find(
                    EntityKind.NETWORK,
                    nameOrId,
                    view.shared().networks(),
                    NetworkId::value,
                    (id, network) -> network.name().equals(nameOrId)));
  }

  private CompletionStage<ApiResponse> create(ApiRequest request) {
    if (lifecycle.state() == LocalNodeState.INACTIVE || request.body().isEmpty()) {
      return local.create(request);
    }
    JsonContentType.require(request);
    NetworkRequest sent = DockerMapper.read(request.json(), NetworkRequest.class);
    if (sent.hasSwarmScope() && gate.isWorker()) {
      throw new ApiException(
          403,
          "Cannot create a multi-host network from a worker node. Please create the network from a"
              + " manager node.");
    }
    return sent.hasSwarmScope()
        ? invoke(gate.onLeader(leaderRequest -> create(leaderRequest, sent)), request)
        : requireNameFree(sent.spec())
            .thenCompose(
                free ->
                    new GlobalScopeDrivers(local) // rejects multi-host plugins
                        .create(request, sent.driver() == null ? "" : sent.driver()));
  }

  private static CompletionStage<ApiResponse> invoke(Handler handler, ApiRequest request) {
    try {
      return handler.handle(request);
    } catch (ApiException refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }

  /** Fails if a new engine network would have the name of a swarm network. */
  private CompletionStage<Boolean> requireNameFree(NetworkSpec spec) {
    String name = String.valueOf(spec.name());
    boolean taken =
        swarm()
            .filter(swarm -> findExact(swarm.view().current(), name, false).isPresent())
            .isPresent();
    return taken
        ? CompletableFuture.failedFuture(nameTaken(name))
        : CompletableFuture.completedFuture(true);
  }

  private static ApiException nameTaken(String name) {
    return new ApiException(409, "network with name " + name + " already exists");
  }

  private record Created(
      @com.fasterxml.jackson.annotation.JsonProperty("Id") String id,
      @com.fasterxml.jackson.annotation.JsonProperty("Warning") String warning) {}

  CompletionStage<ApiResponse> create(ApiRequest request, NetworkRequest sent) {
    ActiveSwarm swarm = gate.activeSwarm();
    NetworkSpec spec = sent.spec();
    boolean checkDuplicate =
        sent.checkDuplicate() || NetworkCreation.enforcesUniqueNames(request.version());
    String name = spec.name() == null ? "" : spec.name();
    return Mutations.runAudited(
        swarm,
        request,
        EntityKind.NETWORK,
        name,
        () -> {
          if (findExact(swarm.view().current(), name, true).isPresent()) {
            throw nameTaken(name);
          }
          if (name.isBlank()) {
            throw new ApiException(500, "invalid name: " + name);
          }
          if (sent.asksForLocalOverlay()) {
            throw new ApiException(403, "cannot downgrade network scope for overlay networks");
          }
          ErrorResponses.throwIfRejected(NetworkSpecs.validate(spec));
          NetworkId id = new NetworkId(swarm.ids().next());
          return local
              .find(request, name)
              .thenCompose(
                  engineResponse -> {
                    if (checkDuplicate && engineResponse.status() == 200) {
                      throw nameTaken(name);
                    }
                    return swarm
                        .commands()
                        .network(id, new CreateNetwork(spec), ErrorResponses.commandMeta(request));
                  })
              .thenApply(
                  commandResult -> {
                    ErrorResponses.requireDone(commandResult);
                    String warning =
                        SubnetOverlap.summary(SubnetOverlap.of(swarm.view().current(), id));
                    return ApiResponse.json(201, new Created(id.value(), warning));
                  });
        });
  }

  private CompletionStage<ApiResponse> remove(ApiRequest request) {
    String nameOrId = request.variable("id");
    Optional<SwarmView> view = swarm().map(swarm -> swarm.view().current());
    if (view.isEmpty()) {
      return local
          .findBacking(request, nameOrId)
          .thenCompose(
              backing -> {
                if (backing.isPresent() && gate.isWorker()) {
                  gate.activeSwarm(); // Throws Swarm's error: only managers may remove it.
                }
                return local.forward(request);
              });
    }
    Handler removeOnLeader = removeHandler();
    Optional<Found<NetworkId, Network>> exact = findExact(view.get(), nameOrId, false);
    if (exact.isPresent()) {
      String message = "network " + nameOrId + " is ambiguous (2 matches found based on name)";
      return nameConflicts.unlessAmbiguous(
          request, exact.get().id().value(), message, () -> invoke(removeOnLeader, request));
    }
    return local
        .forward(request)
        .thenCompose(
            engineResponse ->
                engineResponse.status() == 404 && isIdPrefix(view.get(), nameOrId)
                    ? invoke(removeOnLeader, request)
                    : CompletableFuture.completedFuture(engineResponse));
  }

  private static boolean isIdPrefix(SwarmView view, String nameOrId) {
    return view.shared().networks().entrySet().stream()
        .filter(each -> !each.getValue().value().spec().predefined())
        .anyMatch(each -> each.getKey().value().startsWith(nameOrId));
  }

  Handler removeHandler() {
    return gate.onLeader(
        Mutations.handlerFor(gate, EntityKind.NETWORK, NetworkRoutes::removeSwarmNetwork));
  }

  private static CompletionStage<ApiResponse> removeSwarmNetwork(
      ActiveSwarm swarm, ApiRequest request, String nameOrId) {
    NetworkId id = find(swarm.view().current(), nameOrId).id();
    return new NetworkRemoval(swarm, id)
        .run(ErrorResponses.commandMeta(request))
        .thenApply(
            commandResult -> {
              ErrorResponses.requireRemoved(
                  commandResult, new NotFound(EntityKind.NETWORK, id.value()));
              return ApiResponse.empty(204);
            });
  }

  /** Finds the swarm network to connect a container to, excluding the predefined ones. */
  Optional<Network> findForAttachment(String nameOrId) {
    return swarm()
        .map(swarm -> swarm.view().current())
        .flatMap(
            view ->
                findExact(view, nameOrId, false)
                    .or(
                        () ->
                            nameOrId.length() >= SHORT_ID_LENGTH && isIdPrefix(view, nameOrId)
                                ? Optional.of(find(view, nameOrId))
                                : Optional.empty()))
        .map(Found::value);
  }
}
