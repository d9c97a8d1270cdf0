package io.skep.api.audit;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.Gate;
import io.skep.api.gate.LostHistory;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.output.TasksConcerned;
import io.skep.api.resource.ObjectLookup;
import io.skep.audit.history.CauseChain;
import io.skep.audit.history.CauseReport;
import io.skep.audit.history.EventJson;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** {@code GET /skep/v1/why/{kind}/{id}}, and {@link EventRoutes}. */
public final class AuditRoutes {
  private static final List<String> KINDS =
      List.of("any", "task", "service", "node", "container", "swarm", "refusal");

  private final Gate gate;
  private final Supplier<Optional<Audit>> audit;
  private final Executor reader;

  /**
   * Creates the routes.
   *
   * @param audit empty while there is no swarm
   * @param reader runs tasks that read from disk
   */
  public AuditRoutes(SwarmLifecycle lifecycle, Supplier<Optional<Audit>> audit, Executor reader) {
    this.gate = new Gate(lifecycle);
    this.audit = audit;
    this.reader = reader;
  }

  /** Adds the routes to the table. */
  public Router.Builder addTo(Router.Builder routes) {
    new EventRoutes(gate, this::swarm, reader).addTo(routes);
    return routes.get("/skep/v1/why/{kind}/{id}", gate.viewing(this::why));
  }

  private CompletionStage<ApiResponse> why(ApiRequest request) {
    Audit source = swarm().readFor(request);
    String kind = request.variable("kind");
    String id = request.variable("id");
    if (!KINDS.contains(kind)) {
      throw new ApiException(400, "kind: " + kind + " (expected: one of " + KINDS + ")");
    }
    return CompletableFuture.supplyAsync(
        () -> {
          List<LoggedEvent> chain =
              new CauseChain(source.history()).chain(source.view().current(), kind, id);
          if (chain.isEmpty() && kind.equals("node")) {
            var _ = ObjectLookup.node(source.view().current(), id); // throws if several match
          }
          if (chain.isEmpty()) {
            throw LostHistory.notFound(source.view().current(), kind + " " + id + " not found");
          }
          if (request.query().flag("told")) {
            return ApiResponse.json(200, story(source, kind, chain));
          }
          return new HistoryLists(reader).array(chain.stream().map(EventJson::of).iterator());
        },
        reader);
  }

  private static ObjectNode story(Audit source, String kind, List<LoggedEvent> chain) {
    SwarmView now = source.view().current();
    LongFunction<SwarmView> before = index -> source.history().before(source.view(), index);
    CauseReport causeReport =
        kind.equals("service")
            ? CauseReport.ofService(now, chain, before)
            : CauseReport.of(now, chain, before);
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("subject", causeReport.subject())
        .put("state", causeReport.state())
        .put("reason", causeReport.reason());
    ArrayNode because = json.putArray("because");
    causeReport
        .because()
        .forEach(
            line ->
                because.addObject().put("time", line.time().toString()).put("text", line.text()));
    causeReport.next().forEach(json.putArray("next")::add);
    TasksConcerned.addTo(json, now, chain, before);
    return json;
  }

  private Audit swarm() {
    return audit
        .get()
        .orElseThrow(
            () ->
                new ApiException(
                    503,
                    "This node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm"
                        + " join\" to connect this node to swarm and try again."));
  }
}
