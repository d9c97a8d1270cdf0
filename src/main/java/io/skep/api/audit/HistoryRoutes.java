package io.skep.api.audit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
import io.skep.api.gate.HistoryLookup;
import io.skep.api.gate.LostHistory;
import io.skep.api.gate.Sights;
import io.skep.api.gate.SwarmHistory;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.resource.LimitedReads;
import io.skep.audit.history.EntityEvents;
import io.skep.audit.history.EventJson;
import io.skep.audit.history.EventSight;
import io.skep.audit.history.EventSummary;
import io.skep.audit.history.LoggedEvents;
import io.skep.audit.history.NamedObject;
import io.skep.model.EmptiedEvent;
import io.skep.model.EntityKind;
import io.skep.model.display.Masking;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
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
          EntityKind.VOLUME,
          EntityKind.SUBSCRIPTION,
          EntityKind.DEPLOYMENT,
          EntityKind.SWARM);

  private final Gate gate;
  private final Executor reader;

  public HistoryRoutes(Gate gate, Executor reader) {
    this.gate = gate;
    this.reader = reader;
  }

  public Router.Builder addTo(Router.Builder routes) {
    return routes.get("/skep/v1/history/{kind}/{id}", LimitedReads.reading(gate, this::history));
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
    return CompletableFuture.supplyAsync(() -> history(swarm, request, kind, asked), reader);
  }

  private ApiResponse history(
      ActiveSwarm swarm, ApiRequest request, EntityKind kind, String asked) {
    SwarmHistory history = swarm.history().readFor(request);
    SwarmView view = swarm.view().current();
    EventSight sight = Sights.of(request, swarm);
    HistoryLookup lookup = Sights.lookup(history, view, sight);
    NamedObject object = kind == EntityKind.SWARM ? null : lookup.object(kind, asked);
    EntityEvents events =
        history.eventsOf(object == null ? kind.persistenceId("swarm") : object.persistenceId());
    long last = lastSeen(events, sight);
    Summaries summaries =
        new Summaries(swarm.view(), history, sight, Masking.unless(request.query().flag("reveal")));
    Iterator<ObjectNode> newest =
        events
            .between(Math.max(1, last - MOST + 1), last)
            .map(LoggedEvents::of)
            .filter(sight::sees)
            .map(event -> summaries.json(sight.shown(event)))
            .iterator();
    if (!newest.hasNext()) {
      throw LostHistory.notFound(view, kind + " " + asked + " not found");
    }
    ApiResponse answer = new HistoryLists(reader).array(newest);
    return object == null
        ? answer
        : lookup.noting(answer, object, asked, each -> sight.hasSeen(each.persistenceId()));
  }

  /**
   * Returns the sequence number of the last event that the client may see. For an object whose
   * labels moved it out of the client's rights, the visible history ends at that change.
   */
  private static long lastSeen(EntityEvents events, EventSight sight) {
    return events
        .backFrom(
            events.last(),
            1,
            event ->
                Optional.of(event.sequenceNr()).filter(_ -> sight.sees(LoggedEvents.of(event))))
        .findFirst()
        .orElse(0L);
  }

  /** Summarizes events in order, each against the swarm's state just before it. */
  private static final class Summaries {
    private final LiveView live;
    private final SwarmHistory history;
    private final EventSight sight;
    private final Masking masking;
    private SwarmView known = SwarmView.empty();

    Summaries(LiveView live, SwarmHistory history, EventSight sight, Masking masking) {
      this.masking = masking;
      this.sight = sight;
      this.live = live;
      this.history = history;
    }

    ObjectNode json(LoggedEvent event) {
      if (event.recorded().event() instanceof EmptiedEvent) {
        return EventJson.of(event, EventSummary.of(live.current(), event));
      }
      known = live.at(event.index() - 1, known, after -> history.after(after, SwarmHistory.PAGE));
      return EventJson.of(event, EventSummary.of(sight.before(known, event), event, masking));
    }
  }
}
