package io.skep.api.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.access.Kind;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.json.ByteLists;
import io.skep.api.json.DockerMapper;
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

/** Lists, shows, updates and removes nodes. */
public final class NodeRoutes {
  private static final Set<String> FILTERS =
      Set.of("id", "name", "label", "node.label", "role", "membership");
  private static final Set<String> ROLES = ApiString.all(NodeRole.values());
  private static final Set<String> AVAILABILITIES = ApiString.all(Availability.values());
  private static final Set<String> KNOWN =
      Stream.concat(ROLES.stream(), AVAILABILITIES.stream()).collect(Collectors.toSet());
  private static final Set<String> MEMBERSHIPS = Set.of("accepted", "pending");

  private final Gate gate;
  private final RenderCache<NodeId, Node> cache = new RenderCache<>(NodeJson::render);

  public NodeRoutes(Gate gate) {
    this.gate = gate;
  }

  public void addTo(Router.Builder routes) {
    routes
        .get("/nodes", gate.ofView(this::list))
        .get("/nodes/{id}", gate.ofView(this::inspect))
        .post("/nodes/{id}/update", this::update)
        .delete("/nodes/{id}", Mutations.ofObject(gate, EntityKind.NODE, NodeRoutes::remove));
  }

  private CompletionStage<ApiResponse> list(ApiRequest request, Supplier<SwarmView> source) {
    FilterSet filters = new FilterSet(request.filters(500));
    SwarmView view = source.get();
    filters.accepting(FILTERS);
    requireWords(filters, "role", ROLES);
    requireWords(filters, "membership", MEMBERSHIPS);
    List<byte[]> nodes = new ArrayList<>();
    for (Map.Entry<NodeId, Versioned<Node>> each : cache.inOrder(view.nodes())) {
      Node node = each.getValue().value();
      if (request.shows(Kind.NODE, node.spec().labels()) && passes(filters, each.getKey(), node)) {
        nodes.add(cache.bytes(view, each.getKey(), each.getValue()));
      }
    }
    return CompletableFuture.completedFuture(ByteLists.array(nodes));
  }

  /** Parses the body of an update. Clients may send role and availability in any case. */
  public static NodeSpec sentSpec(JsonNode body) {
    NodeSpec sent = DockerMapper.read(body, NodeSpec.class);
    return new NodeSpec(
        sent.name(), sent.labels(), lowered(sent.role()), lowered(sent.availability()));
  }

  private static @Nullable String lowered(@Nullable String word) {
    return word != null && KNOWN.contains(word.toLowerCase(Locale.ROOT))
        ? word.toLowerCase(Locale.ROOT)
        : word;
  }

  private static void requireWords(FilterSet filters, String kind, Set<String> words) {
    for (String word : filters.of(kind)) {
      if (!word.isEmpty() && !words.contains(word.toLowerCase(Locale.ROOT))) {
        throw new ApiException(500, "Invalid " + kind + " filter: '" + word + "'");
      }
    }
  }

  private static boolean passes(FilterSet filters, NodeId id, Node node) {
    return filters.prefix("id", id::value)
        && filters.prefix("name", () -> ObjectLookup.hostname(node))
        && filters.labels("label", engineLabels(node))
        && filters.labels("node.label", orEmpty(node.spec().labels()))
        && filters.word("role", () -> String.valueOf(node.spec().role()))
        && filters.word("membership", () -> "accepted");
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
        ByteLists.one(cache.bytes(view, found.id(), found.entry())));
  }

  private CompletionStage<ApiResponse> update(ApiRequest request) {
    NodeSpec sent = sentSpec(request.json());
    long version = Versions.parse(request, "node");
    ActiveSwarm swarm = gate.manager();
    String asked = request.variable("id");
    return Mutations.run(
        swarm, request, EntityKind.NODE, asked, () -> update(swarm, request, sent, version, asked));
  }

  private static CompletionStage<ApiResponse> update(
      ActiveSwarm swarm, ApiRequest request, NodeSpec sent, long version, String asked) {
    requireWord("Role", sent.role(), ROLES);
    requireWord("Availability", sent.availability(), AVAILABILITIES);
    SwarmView view = swarm.view().current();
    Found<NodeId, Node> found = ObjectLookup.node(view, asked);
    Versions.require(found.entry(), version);
    ErrorResponses.require(DrainDeadline.check(found.value().spec(), sent));
    UpdateNode command = new UpdateNode(sent, found.value().revision());
    return swarm
        .commands()
        .node(found.id(), command, ErrorResponses.meta(request))
        .thenAccept(ErrorResponses::requireDone)
        .thenCompose(_ -> cancelMove(swarm, request, Moves.cancelledBy(view, found.id(), sent)))
        .thenApply(_ -> ApiResponse.empty(200));
  }

  /**
   * Cancels the transfer of volumes that was started to drain the node, if any. Ignores a
   * rejection: such a transfer has already drained the node, and the update undoes the drain.
   */
  private static CompletionStage<?> cancelMove(
      ActiveSwarm swarm, ApiRequest request, Optional<MoveId> move) {
    MoveCommand cancel = new MoveCommand.AbandonMove("the node was made active");
    return move.isEmpty()
        ? CompletableFuture.completedStage(null)
        : swarm.commands().move(move.get(), cancel, ErrorResponses.meta(request));
  }

  private static void requireWord(String field, @Nullable String word, Set<String> words) {
    if (word == null || !words.contains(word)) {
      throw new ApiException(400, "invalid " + field + ": \"" + (word == null ? "" : word) + "\"");
    }
  }

  private static CompletionStage<ApiResponse> remove(
      ActiveSwarm swarm, ApiRequest request, String asked) {
    boolean force = request.query().flag("force");
    NodeId id = ObjectLookup.node(swarm.view().current(), asked).id();
    return Demotion.ended(swarm.view(), id)
        .thenCompose(
            ended -> swarm.commands().node(id, new RemoveNode(force), ErrorResponses.meta(request)))
        .thenAccept(ErrorResponses::requireDone)
        .thenApply(_ -> ApiResponse.empty(200));
  }
}
