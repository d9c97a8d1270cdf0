package io.skep.api.network;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
import io.skep.api.gate.LocalNodeState;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.gate.ViewHandler;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.AsOf;
import io.skep.api.http.Handler;
import io.skep.api.http.Router;
import io.skep.api.json.ByteLists;
import io.skep.api.json.DockerMapper;
import io.skep.api.json.JsonType;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.proxy.LocalNetworks;
import io.skep.api.proxy.MadeNetwork;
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
 * that is in use on this node has a backing network on the engine.
 */
public final class NetworkRoutes {
  /** The length of ids as clients print them. */
  private static final int SHORT_ID = 12;

  private final LocalNetworks local;
  private final SwarmLifecycle lifecycle;
  private final Gate gate;
  private final NetworkNameConflicts twins;

  NetworkRoutes(EngineProxy engineProxy, SwarmLifecycle lifecycle) {
    this.local = new LocalNetworks(engineProxy);
    this.lifecycle = lifecycle;
    this.gate = new Gate(lifecycle);
    this.twins = new NetworkNameConflicts(local);
  }

  /** Adds the routes; outside a swarm all requests go to the engine. */
  public static void add(Router.Builder routes, EngineProxy engineProxy, SwarmLifecycle lifecycle) {
    NetworkRoutes networks = new NetworkRoutes(engineProxy, lifecycle);
    NetworkAttachments attachments =
        new NetworkAttachments(networks.local, lifecycle, networks::attached);
    UnmanagedNetworks engines = new UnmanagedNetworks(networks.gate, networks.local);
    NetworkList list = new NetworkList(networks.local, lifecycle);
    routes
        .get("/networks", networks.orPast(list::past, engines.orLocal(list)))
        .post("/networks/create", networks::create)
        .post("/networks/prune", new NetworkPruning(networks.local, lifecycle))
        .get(
            "/networks/{id}",
            networks.orPast(NetworkRoutes::past, engines.orLocal(networks::inspect)))
        .delete("/networks/{id}", engines.orLocal(networks::remove))
        .post("/networks/{id}/connect", engines.orLocal(attachments::connect))
        .post("/networks/{id}/disconnect", engines.orLocal(attachments::disconnect));
  }

  private Optional<ActiveSwarm> swarm() {
    return lifecycle.manager();
  }

  /** Serves {@link AsOf} requests with swarm networks only, since engines keep no history. */
  private Handler orPast(ViewHandler past, Handler present) {
    Handler ofView = LimitedReads.reading(gate, gate.ofView(past));
    return request ->
        AsOf.of(request.query(), request.headers()).isPresent()
            ? ofView.handle(request)
            : present.handle(request);
  }

  private static CompletionStage<ApiResponse> past(ApiRequest request, Supplier<SwarmView> source) {
    SwarmView view = source.get();
    String asked = request.variable("id");
    Found<NetworkId, Network> found = exact(view, asked, true).orElseGet(() -> find(view, asked));
    ApiResponse shown = shown(request, found, view);
    return CompletableFuture.completedFuture(
        found.value().spec().spans()
            ? detailed(request, shown, found, view, Optional.empty())
            : shown);
  }

  private CompletionStage<ApiResponse> inspect(ApiRequest request) {
    String asked = request.variable("id");
    String scope = request.query().text("scope");
    Optional<SwarmView> view = swarm().map(swarm -> swarm.view().current());
    if (view.isEmpty() && !scope.equals("local")) {
      return local
          .madeFor(request, asked)
          .thenCompose(
              made ->
                  made.isEmpty()
                      ? local.inspect(request)
                      : local
                          .made(request, made.get().name(), made.get().swarmId())
                          .thenCompose(
                              shown ->
                                  shown
                                      .map(CompletableFuture::completedStage)
                                      .orElseGet(() -> local.inspect(request))));
    }
    if (view.isEmpty() || scope.equals("local")) {
      return local.inspect(request);
    }
    if (!scope.isEmpty() && !scope.equals("swarm")) {
      throw new ApiException(404, "network " + asked + " not found");
    }
    Optional<Found<NetworkId, Network>> exact = exact(view.get(), asked, scope.equals("swarm"));
    if (scope.equals("swarm")) {
      return here(request, exact.orElseGet(() -> find(view.get(), asked)), view.get());
    }
    if (exact.isPresent()) {
      String words = "2 matches found based on name: network " + asked + " is ambiguous";
      return twins.unlessTwo(
          request, exact.get().id().value(), words, () -> here(request, exact.get(), view.get()));
    }
    // A leftover backing network of a removed swarm network counts as not found.
    return local
        .find(request, asked)
        .thenCompose(
            engines ->
                engines.status() == 404
                    ? here(request, find(view.get(), asked), view.get())
                    : local.inspect(request));
  }

  /** Describes a swarm network, with details from its backing network on this node, if any. */
  private CompletionStage<ApiResponse> here(
      ApiRequest request, Found<NetworkId, Network> found, SwarmView view) {
    ApiResponse ours = shown(request, found, view);
    NetworkSpec spec = found.value().spec();
    if (spec.predefined()) {
      return CompletableFuture.completedFuture(ours);
    }
    return local
        .made(request, found.value().name(), found.id().value())
        .thenApply(
            made -> spec.spans() ? detailed(request, ours, found, view, made) : made.orElse(ours));
  }

  /** Adds an overlay's containers (as in Docker, only this node's), peers and services. */
  private static ApiResponse detailed(
      ApiRequest request,
      ApiResponse ours,
      Found<NetworkId, Network> found,
      SwarmView view,
      Optional<ApiResponse> made) {
    if (!(MadeNetwork.tree(ours) instanceof ObjectNode shown)) {
      return ours;
    }
    OverlayDetails details = new OverlayDetails(view, found.id());
    // Docker has {} instead of null here if the network is in use on this node, as ingress is.
    if (made.isPresent() || found.value().spec().ingress()) {
      shown.withObjectProperty("Containers");
      shown.withObjectProperty("Labels");
    }
    made.map(MadeNetwork::tree)
        .filter(here -> here.hasNonNull("Containers"))
        .ifPresent(here -> shown.set("Containers", here.get("Containers")));
    if (!details.peers().isEmpty()) {
      shown.set("Peers", details.peers());
    }
    ObjectNode services = details.services();
    if (request.query().flag("verbose") && !services.isEmpty()) {
      shown.set("Services", services);
    }
    return ApiResponse.json(200, shown);
  }

  private static ApiResponse shown(
      ApiRequest request, Found<NetworkId, Network> found, SwarmView view) {
    return ByteLists.one(
        NetworkJson.inspected(
            found.id(), found.value(), view.shared().addresses(), request.version()));
  }

  /**
   * Finds a network by its exact id or name.
   *
   * @param predefined whether to include networks that every engine has, such as {@code host}
   */
  static Optional<Found<NetworkId, Network>> exact(
      SwarmView view, String asked, boolean predefined) {
    SharedObjects shared = view.shared();
    return shared
        .named(EntityKind.NETWORK, asked)
        .or(() -> Optional.of(asked).filter(text -> !text.isEmpty()))
        .map(NetworkId::new)
        .flatMap(id -> Optional.ofNullable(shared.networks().get(id)).map(e -> new Found<>(id, e)))
        .filter(found -> predefined || !found.value().spec().predefined());
  }

  public static Found<NetworkId, Network> find(SwarmView view, String asked) {
    return ObjectLookup.exact(view.shared().networks(), NetworkId::new, asked)
        .orElseGet(
            () ->
                ObjectLookup.find(
                    EntityKind.NETWORK,
                    asked,
                    view.shared().networks(),
                    NetworkId::value,
                    (id, network) -> network.name().equals(asked)));
  }

  private CompletionStage<ApiResponse> create(ApiRequest request) {
    if (lifecycle.state() == LocalNodeState.INACTIVE || request.body().isEmpty()) {
      return local.create(request);
    }
    JsonType.require(request);
    NetworkRequest sent = DockerMapper.read(request.json(), NetworkRequest.class);
    if (sent.spans() && gate.isWorker()) {
      throw new ApiException(
          403,
          "Cannot create a multi-host network from a worker node. Please create the network from a"
              + " manager node.");
    }
    return sent.spans()
        ? led(gate.leading(leader -> create(leader, sent)), request)
        : requireFree(sent.spec())
            .thenCompose(
                free ->
                    new SpanningDrivers(local)
                        .create(request, sent.driver() == null ? "" : sent.driver()));
  }

  private static CompletionStage<ApiResponse> led(Handler handler, ApiRequest request) {
    try {
      return handler.handle(request);
    } catch (ApiException refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }

  /** Fails if a new engine network would have the name of a swarm network. */
  private CompletionStage<Boolean> requireFree(NetworkSpec spec) {
    String name = String.valueOf(spec.name());
    boolean taken =
        swarm().filter(in -> exact(in.view().current(), name, false).isPresent()).isPresent();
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
    ActiveSwarm swarm = gate.manager();
    NetworkSpec spec = sent.spec();
    boolean alone = sent.checkDuplicate() || NetworkCreation.alwaysChecked(request.version());
    String name = spec.name() == null ? "" : spec.name();
    return Mutations.run(
        swarm,
        request,
        EntityKind.NETWORK,
        name,
        () -> {
          if (exact(swarm.view().current(), name, true).isPresent()) {
            throw nameTaken(name);
          }
          if (name.isBlank()) {
            throw new ApiException(500, "invalid name: " + name);
          }
          if (sent.asksForLocalOverlay()) {
            throw new ApiException(403, "cannot downgrade network scope for overlay networks");
          }
          ErrorResponses.require(NetworkSpecs.invalid(spec));
          NetworkId id = new NetworkId(swarm.ids().next());
          return local
              .find(request, name)
              .thenCompose(
                  engines -> {
                    if (alone && engines.status() == 200) {
                      throw nameTaken(name);
                    }
                    return swarm
                        .commands()
                        .network(id, new CreateNetwork(spec), ErrorResponses.meta(request));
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
    String asked = request.variable("id");
    Optional<SwarmView> view = swarm().map(swarm -> swarm.view().current());
    if (view.isEmpty()) {
      return local
          .madeFor(request, asked)
          .thenCompose(
              made -> {
                if (made.isPresent() && gate.isWorker()) {
                  gate.manager(); // Throws Swarm's error: only managers may remove it.
                }
                return local.answer(request);
              });
    }
    Handler ours = removal();
    Optional<Found<NetworkId, Network>> exact = exact(view.get(), asked, false);
    if (exact.isPresent()) {
      String words = "network " + asked + " is ambiguous (2 matches found based on name)";
      return twins.unlessTwo(request, exact.get().id().value(), words, () -> led(ours, request));
    }
    return local
        .answer(request)
        .thenCompose(
            engines ->
                engines.status() == 404 && isPrefix(view.get(), asked)
                    ? led(ours, request)
                    : CompletableFuture.completedFuture(engines));
  }

  private static boolean isPrefix(SwarmView view, String asked) {
    return view.shared().networks().entrySet().stream()
        .filter(each -> !each.getValue().value().spec().predefined())
        .anyMatch(each -> each.getKey().value().startsWith(asked));
  }

  /** Returns the handler that removes a swarm network on the leader. */
  Handler removal() {
    return gate.leading(Mutations.ofObject(gate, EntityKind.NETWORK, NetworkRoutes::removeHere));
  }

  private static CompletionStage<ApiResponse> removeHere(
      ActiveSwarm swarm, ApiRequest request, String asked) {
    NetworkId id = find(swarm.view().current(), asked).id();
    return new NetworkRemoval(swarm, id)
        .run(ErrorResponses.meta(request))
        .thenApply(
            commandResult -> {
              ErrorResponses.requireRemoved(
                  commandResult, new NotFound(EntityKind.NETWORK, id.value()));
              return ApiResponse.empty(204);
            });
  }

  /** Finds the swarm network to connect a container to, excluding the predefined ones. */
  Optional<Network> attached(String asked) {
    return swarm()
        .map(in -> in.view().current())
        .flatMap(
            view ->
                exact(view, asked, false)
                    .or(
                        () ->
                            asked.length() >= SHORT_ID && isPrefix(view, asked)
                                ? Optional.of(find(view, asked))
                                : Optional.empty()))
        .map(Found::value);
  }
}
