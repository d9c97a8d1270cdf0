package io.skep.api.audit;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Kind;
import io.skep.access.Topic;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ClientVisibility;
import io.skep.api.gate.HistoryLookup;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.SwarmHistory;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.AsOf;
import io.skep.api.http.Router;
import io.skep.api.resource.LimitedReads;
import io.skep.audit.difference.Difference;
import io.skep.audit.history.EventVisibility;
import io.skep.audit.history.ViewDiff;
import io.skep.model.EntityKind;
import io.skep.model.display.SecretMasking;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** {@code GET /skep/v1/diff}: the differences in the swarm's state between two points in time. */
public record DiffRoutes(ManagerGate gate) {
  public Router.Builder addTo(Router.Builder routes) {
    return routes.get("/skep/v1/diff", LimitedReads.localIfRestricted(gate, this::diff));
  }

  private CompletionStage<ApiResponse> diff(ApiRequest request) {
    AsOf from =
        request
            .query()
            .value("from")
            .map(text -> AsOf.parseStart("from", text))
            .orElseThrow(
                () -> new ApiException(400, "from: missing (expected: an index or a time)"));
    Optional<AsOf> to = parseAsOf(request, "to");
    return gate.viewOrOldest(from, request) // the state then, or the oldest available
        .thenCombineAsync(
            to.map(asOf -> gate.view(asOf, request))
                .orElseGet(
                    () -> CompletableFuture.completedStage(gate.activeSwarm().view().current())),
            (earlier, later) -> ApiResponse.json(200, json(request, earlier, later)),
            Thread::startVirtualThread);
  }

  private static Optional<AsOf> parseAsOf(ApiRequest request, String parameter) {
    return request.query().value(parameter).map(text -> AsOf.parse(parameter, text));
  }

  private ObjectNode json(ApiRequest request, SwarmView earlier, SwarmView later) {
    ActiveSwarm swarm = gate.activeSwarm();
    EventVisibility visibility = ClientVisibility.of(request, swarm);
    SwarmHistory history = swarm.history().cancellableBy(request);
    List<HistoryLookup> lookups =
        Stream.of(later, earlier)
            .map(view -> ClientVisibility.lookup(history, view, visibility))
            .toList();
    Optional<String> service = filterId(request, EntityKind.SERVICE, lookups);
    Optional<String> node = filterId(request, EntityKind.NODE, lookups);
    // The swarm's own settings need a separate permission.
    boolean seesSettings = visibility.permissions().canSee(Topic.of(Kind.SWARM, null));
    List<ViewDiff.Change> changes =
        ViewDiff.of(
                visibility.readableView(earlier),
                visibility.readableView(later),
                SecretMasking.unlessRevealed(request.query().flag("reveal")))
            .stream()
            .filter(change -> seesSettings || !change.kind().equals("swarm"))
            .toList();
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("from", earlier.index()).put("to", later.index());
    ArrayNode all = json.putArray("changes");
    for (ViewDiff.Change change : changes) {
      if (service.filter(id -> !change.relatedIds().contains(id)).isEmpty()
          && node.filter(id -> !change.relatedIds().contains(id)).isEmpty()) {
        all.addObject()
            .put("kind", change.kind())
            .put("id", change.id())
            .put("name", change.name())
            .put("how", change.how().name().toLowerCase(Locale.ROOT))
            .put("changed", change.summary())
            .set("differences", Difference.json(change.differences()));
      }
    }
    return json;
  }

  /** Resolves the query's service or node at both points in time; 404 if it exists at neither. */
  private static Optional<String> filterId(
      ApiRequest request, EntityKind kind, List<HistoryLookup> lookups) {
    return request
        .query()
        .value(kind.toString())
        .map(
            name ->
                lookups
                    .getFirst()
                    .find(List.of(kind), name)
                    .orElseGet(() -> lookups.getLast().object(kind, name))
                    .id());
  }
}
