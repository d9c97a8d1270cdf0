package io.skep.api.audit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
import io.skep.api.gate.LostHistory;
import io.skep.api.gate.SwarmHistory;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.resource.ObjectLookup;
import io.skep.audit.history.DisplayNames;
import io.skep.audit.history.EntityEvents;
import io.skep.audit.history.EventJson;
import io.skep.audit.history.EventSummary;
import io.skep.audit.history.LoggedEvents;
import io.skep.model.EmptiedEvent;
import io.skep.model.EntityKind;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.ObjectName;
import io.skep.state.SwarmView;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** {@code GET /skep/v1/history/{kind}/{id}}: what happened to one object, the newest 500 events. */
public final class HistoryRoutes {
  private static final int MOST = 500;

  private static final List<EntityKind> KINDS =
      List.of(
          EntityKind.SERVICE,
          EntityKind.TASK,
          EntityKind.NODE,
          EntityKind.NETWORK,
          EntityKind.SECRET,
          EntityKind.CONFIG,
          EntityKind.SUBSCRIPTION,
          EntityKind.SWARM);

  private final Gate gate;
  private final Executor reader;

  /**
   * Creates the routes.
   *
   * @param reader runs tasks that read from disk
   */
  public HistoryRoutes(Gate gate, Executor reader) {
    this.gate = gate;
    this.reader = reader;
  }

  /** Adds the routes to the table. */
  public Router.Builder addTo(Router.Builder routes) {
    return routes.get("/skep/v1/history/{kind}/{id}", gate.reading(this::history));
  }

  private CompletionStage<ApiResponse> history(ApiRequest request) {
    ActiveSwarm swarm = gate.manager();
    String word = request.variable("kind");
    EntityKind kind =
        KINDS.stream()
            .filter(each -> each.toString().equals(word))
            .findFirst()
            .orElseThrow(
                () -> new ApiException(400, "kind: " + word + " (expected: one of " + KINDS + ")"));
    String asked = request.variable("id");
    return CompletableFuture.supplyAsync(
        () -> history(swarm.view(), swarm.history().readFor(request), kind, asked), reader);
  }

  private ApiResponse history(LiveView live, SwarmHistory history, EntityKind kind, String asked) {
    SwarmView view = live.current();
    String entity = kind.persistenceId(id(view, kind, asked));
    EntityEvents events = history.eventsOf(entity);
    long last = events.last();
    Summaries summaries = new Summaries(live, history);
    Iterator<ObjectNode> newest =
        events
            .between(Math.max(1, last - MOST + 1), last)
            .map(event -> summaries.json(LoggedEvents.of(event)))
            .iterator();
    if (!newest.hasNext()) {
      throw LostHistory.notFound(view, kind + " " + asked + " not found");
    }
    return new HistoryLists(reader).array(newest);
  }

  /** Describes events in their order, each with the view before it. */
  private static final class Summaries {
    private final LiveView live;
    private final SwarmHistory history;
    private SwarmView known = SwarmView.empty();

    Summaries(LiveView live, SwarmHistory history) {
      this.live = live;
      this.history = history;
    }

    ObjectNode json(LoggedEvent event) {
      if (event.recorded().event() instanceof EmptiedEvent) {
        return EventJson.of(event, EventSummary.of(live.current(), event));
      }
      known = live.at(event.index() - 1, known, after -> history.after(after, SwarmHistory.PAGE));
      return EventJson.of(event, EventSummary.of(known, event));
    }
  }

  /**
   * Finds the id of an object by its name or the start of its id. Removed objects are found by
   * their full id only.
   */
  private static String id(SwarmView view, EntityKind kind, String asked) {
    try {
      return switch (kind) {
        case SERVICE -> ObjectLookup.service(view, asked).id().value();
        case NODE -> ObjectLookup.node(view, asked).id().value();
        case TASK ->
            new DisplayNames(view)
                .taskIn(asked)
                .orElseGet(() -> ObjectLookup.task(view, asked).id())
                .value();
        case SECRET, CONFIG, NETWORK, SUBSCRIPTION ->
            view.shared().names().getOrDefault(new ObjectName(kind, asked), asked);
        case SWARM -> "swarm";
        case REQUEST, REFUSAL, ACCESS, EXEC, HISTORY, TERM -> asked;
      };
    } catch (ApiException e) {
      if (e.status() == 404) {
        return asked;
      }
      throw e;
    }
  }
}
