package io.skep.api.audit;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.Gate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.AsOf;
import io.skep.api.http.Router;
import io.skep.api.resource.ObjectLookup;
import io.skep.audit.history.ViewDiff;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** {@code GET /skep/v1/diff}: what differs between two moments of the swarm. */
public final class DiffRoutes {
  private final Gate gate;

  /** Creates the routes. */
  public DiffRoutes(Gate gate) {
    this.gate = gate;
  }

  /** Adds the routes to the table. */
  public Router.Builder addTo(Router.Builder routes) {
    return routes.get("/skep/v1/diff", gate.reading(this::diff));
  }

  private CompletionStage<ApiResponse> diff(ApiRequest request) {
    AsOf from =
        moment(request, "from")
            .orElseThrow(
                () -> new ApiException(400, "from: missing (expected: an index or a time)"));
    Optional<AsOf> to = moment(request, "to");
    return gate.view(from, request)
        .thenCombine(
            to.map(moment -> gate.view(moment, request))
                .orElseGet(() -> CompletableFuture.completedStage(gate.manager().view().current())),
            (earlier, later) -> ApiResponse.json(200, json(request, earlier, later)));
  }

  private static Optional<AsOf> moment(ApiRequest request, String parameter) {
    return request.query().value(parameter).map(text -> AsOf.parse(parameter, text));
  }

  private static ObjectNode json(ApiRequest request, SwarmView earlier, SwarmView later) {
    Optional<String> service =
        id(request, "service", earlier, later, (v, n) -> ObjectLookup.service(v, n).id().value());
    Optional<String> node =
        id(request, "node", earlier, later, (v, n) -> ObjectLookup.node(v, n).id().value());
    List<ViewDiff.Change> changes = ViewDiff.of(earlier, later);
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("from", earlier.index()).put("to", later.index());
    ArrayNode all = json.putArray("changes");
    for (ViewDiff.Change change : changes) {
      if (service.filter(id -> !change.concerns().contains(id)).isEmpty()
          && node.filter(id -> !change.concerns().contains(id)).isEmpty()) {
        all.addObject()
            .put("kind", change.kind())
            .put("id", change.id())
            .put("name", change.name())
            .put("how", change.how().name().toLowerCase(Locale.ROOT))
            .put("changed", change.words());
      }
    }
    return json;
  }

  /** Finds an object in either view, as it may have been created or removed in between. */
  private static Optional<String> id(
      ApiRequest request,
      String parameter,
      SwarmView earlier,
      SwarmView later,
      BiFunction<SwarmView, String, String> lookup) {
    return request
        .query()
        .value(parameter)
        .map(
            name -> {
              try {
                return lookup.apply(later, name);
              } catch (ApiException absent) {
                return lookup.apply(earlier, name);
              }
            });
  }
}
