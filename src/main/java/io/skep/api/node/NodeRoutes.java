package io.skep.api.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.access.Kind;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.json.DockerMapper;
import io.skep.api.json.JsonResponses;
import io.skep.api.json.RenderCache;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.FilterSet;
import io.skep.api.resource.Mutations;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.resource.ObjectLookup.Found;
import io.skep.api.resource.Versions;
import io.skep.entity.move.MoveCommand;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeCommand.RemoveNode;
import io.skep.entity.node.NodeCommand.UpdateNode;
import io.skep.model.EntityKind;
import io.skep.model.MoveId;
import io.skep.model.NodeId;
import io.skep.model.json.ApiString;
import io.skep.model.spec.DrainDeadline;
import io.skep.model.spec.node.Availability;
import io.skep.model.spec.node.EngineDescription;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.NodeRole;
import io.skep.model.spec.node.NodeSpec;
import io.skep.state.Moves;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists, shows, updates and removes nodes. A view is a snapshot of the swarm's state. */
public final class NodeRoutes {
  private static final Set<String> FILTERS =
      Set.of("id", "name", "label", "node.label", "role", "membership");
  private static final Set<String> ROLES = ApiString.all(NodeRole.values());
  private static final Set<String> AVAILABILITIES = ApiString.all(Availability.values());
  private static final Set<String> ROLES_AND_AVAILABILITIES =
      Stream.concat(ROLES.stream(), AVAILABILITIES.stream()).collect(Collectors.toSet());
  private static final Set<String> MEMBERSHIPS = Set.of("accepted", "pending");

  private final ManagerGate gate; // refuses requests unless this node is a manager
  private final RenderCache<NodeId, Node> cache = new RenderCache<>(NodeJson::render);

  public NodeRoutes(ManagerGate gate) {
    this.gate = gate;
  }

  public void addTo(Router.Builder routes) {
    routes
        .get("/nodes", gate.withView(this::list))
        .get("/nodes/{id}", gate.withView(this::inspect))
        .post("/nodes/{id}/update", this::update)
        .delete("/nodes/{id}", Mutations.handlerFor(gate, EntityKind.NODE, NodeRoutes::remove));
  }

  private CompletionStage<ApiResponse> list(ApiRequest request, Supplier<SwarmView> source) {
    // 500 is the status that Docker returns for malformed node filters.
    FilterSet filters = new FilterSet(request.filters(500));
    SwarmView view = source.get();
    filters.requireKnown(FILTERS);
    requireValidFilter(filters, "role", ROLES);
    requireValidFilter(filters, "membership", MEMBERSHIPS);
    List<byte[]> nodes = new ArrayList<>();
    for (Map.Entry<NodeId, Versioned<Node>> each : cache.sortedById(view.nodes())) {
      Node node = each.getValue().value();
      if (request.canRead(Kind.NODE, node.spec().labels())
          && matchesFilters(filters, each.getKey(), node)) {
        nodes.add(cache.bytes(view, each.getKey(), each.getValue()));
      }
    }
    return CompletableFuture.completedFuture(JsonResponses.array(nodes));
  }

  /** Parses the body of an update. Clients may send role and availability in any case. */
  public static NodeSpec parseSpec(JsonNode body) {
    NodeSpec spec = DockerMapper.read(body, NodeSpec.class);
    return new NodeSpec(
        spec.name(),
        spec.labels(),
        lowerCaseIfKnown(spec.role()),
        lowerCaseIfKnown(spec.availability()));
  }

  private static @Nullable String lowerCaseIfKnown(@Nullable String value) {
    return value != null && ROLES_AND_AVAILABILITIES.contains(value.toLowerCase(Locale.ROOT))
        ? value.toLowerCase(Locale.ROOT)
        : value;
  }

  private static void requireValidFilter(FilterSet filters, String kind, Set<String> allowed) {
    for (String value : filters.of(kind)) {
      if (!value.isEmpty() && !allowed.contains(value.toLowerCase(Locale.ROOT))) {
        throw new ApiException(500, "Invalid " + kind + " filter: '" + value + "'");
      }
    }
  }

  private static boolean matchesFilters(FilterSet filters, NodeId id, Node node) {
    return filters.matchesPrefix("id", id::value)
        && filters.matchesPrefix("name", () -> ObjectLookup.hostname(node))
        && filters.matchesLabels("label", engineLabels(node))
        && filters.matchesLabels("node.label", orEmpty(node.spec().labels()))
        && filters.matchesIgnoreCase("role", () -> String.valueOf(node.spec().role()))
        && filters.matchesIgnoreCase("membership", () -> "accepted");
  }

  private static Map<String, String> engineLabels(Node node) {
    NodeDescription description = node.description();
    EngineDescription engine = description == null ? null : description.engine();
    return orEmpty(engine == null ? null : engine.labels());
  }

  private static Map<String, String> orEmpty(@Nullable Map<String, String> labels) {
    return labels == null ? Map.of() : labels;
  }

  private CompletionStage<ApiResponse> inspect(ApiRequest request, Supplier<SwarmView> source) {
    SwarmView view = source.get();
    Found<NodeId, Node> found = ObjectLookup.node(view, request.variable("id"));
    return CompletableFuture.completedFuture(
        JsonResponses.one(cache.bytes(view, found.id(), found.entry())));
  }

  private CompletionStage<ApiResponse> update(ApiRequest request) {
    NodeSpec spec = parseSpec(request.json());
    long version = Versions.parse(request, "node");
    ActiveSwarm swarm = gate.activeSwarm();
    String nameOrId = request.variable("id");
    return Mutations.runAudited(
        swarm,
        request,
        EntityKind.NODE,
        nameOrId,
        () -> update(swarm, request, spec, version, nameOrId));
  }

  private static CompletionStage<ApiResponse> update(
      ActiveSwarm swarm, ApiRequest request, NodeSpec spec, long version, String nameOrId) {
    requireOneOf("Role", spec.role(), ROLES);
    requireOneOf("Availability", spec.availability(), AVAILABILITIES);
    SwarmView view = swarm.view().current();
    Found<NodeId, Node> found = ObjectLookup.node(view, nameOrId);
    Versions.requireCurrent(found.entry(), version);
    ErrorResponses.throwIfRejected(DrainDeadline.validate(found.value().spec(), spec));
    UpdateNode command = new UpdateNode(spec, found.value().revision());
    return swarm
        .commands()
        .node(found.id(), command, ErrorResponses.commandMeta(request))
        .thenAccept(ErrorResponses::requireDone)
        .thenCompose(
            _ -> cancelVolumeMove(swarm, request, Moves.cancelledBy(view, found.id(), spec)))
        .thenApply(_ -> ApiResponse.empty(200));
  }

  /**
   * Cancels the move of volumes to other nodes that was started to drain the node, if any. Ignores
   * a rejection: the move has then already drained the node, and the update undoes the drain.
   */
  private static CompletionStage<?> cancelVolumeMove(
      ActiveSwarm swarm, ApiRequest request, Optional<MoveId> move) {
    MoveCommand cancel = new MoveCommand.AbandonMove("the node was made active");
    return move.isEmpty()
        ? CompletableFuture.completedStage(null)
        : swarm.commands().move(move.get(), cancel, ErrorResponses.commandMeta(request));
  }

  private static void requireOneOf(String field, @Nullable String value, Set<String> allowed) {
    if (value == null || !allowed.contains(value)) {
      throw new ApiException(
          400, "invalid " + field + ": \"" + (value == null ? "" : value) + "\"");
    }
  }

  private static CompletionStage<ApiResponse> remove(
      ActiveSwarm swarm, ApiRequest request, String nameOrId) {
    boolean force = request.query().flag("force");
    NodeId id = ObjectLookup.node(swarm.view().current(), nameOrId).id();
    return Demotion.awaitCompletion(swarm.view(), id)
        .thenCompose(
            ended ->
                swarm
                    .commands()
                    .node(id, new RemoveNode(force), ErrorResponses.commandMeta(request)))
        .thenAccept(ErrorResponses::requireDone)
        .thenApply(_ -> ApiResponse.empty(200));
  }
}
