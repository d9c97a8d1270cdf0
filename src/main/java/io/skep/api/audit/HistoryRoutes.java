package io.skep.api.audit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ClientVisibility;
import io.skep.api.gate.HistoryErrors;
import io.skep.api.gate.HistoryLookup;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.SwarmHistory;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.resource.LimitedReads;
import io.skep.audit.history.EntityEvents;
import io.skep.audit.history.EventJson;
import io.skep.audit.history.EventSummary;
import io.skep.audit.history.EventVisibility;
import io.skep.audit.history.LoggedEvents;
import io.skep.audit.history.NamedObject;
import io.skep.model.EmptiedEvent;
import io.skep.model.EntityKind;
import io.skep.model.display.SecretMasking;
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
public record HistoryRoutes(ManagerGate gate, Executor diskExecutor) {
  private static final int MAX_EVENTS = 500;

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

  public Router.Builder addTo(Router.Builder routes) {
    return routes.get(
        "/skep/v1/history/{kind}/{id}", LimitedReads.localIfRestricted(gate, this::history));
  }

  private CompletionStage<ApiResponse> history(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    String kindName = request.variable("kind");
    EntityKind kind =
        KINDS.stream()
            .filter(each -> each.toString().equals(kindName))
            .findFirst()
            .orElseThrow(
                () ->
                    new ApiException(
                        400, "kind: " + kindName + " (expected: one of " + KINDS + ")"));
    String nameOrId = request.variable("id");
    return CompletableFuture.supplyAsync(
        () -> history(swarm, request, kind, nameOrId), diskExecutor);
  }

  private ApiResponse history(
      ActiveSwarm swarm, ApiRequest request, EntityKind kind, String nameOrId) {
    SwarmHistory history = swarm.history().cancellableBy(request);
    SwarmView view = swarm.view().current();
    EventVisibility visibility = ClientVisibility.of(request, swarm);
    HistoryLookup lookup = ClientVisibility.lookup(history, view, visibility);
    NamedObject object = kind == EntityKind.SWARM ? null : lookup.object(kind, nameOrId);
    EntityEvents events =
        history.eventsOf(object == null ? kind.persistenceId("swarm") : object.persistenceId());
    long last = lastVisible(events, visibility);
    Summaries summaries =
        new Summaries(
            swarm.view(),
            history,
            visibility,
            SecretMasking.unlessRevealed(request.query().flag("reveal")));
    Iterator<ObjectNode> newest =
        events
            .between(Math.max(1, last - MAX_EVENTS + 1), last)
            .map(LoggedEvents::of)
            .filter(visibility::canSee)
            .map(event -> summaries.json(visibility.redact(event)))
            .iterator();
    if (!newest.hasNext()) {
      throw HistoryErrors.notFound(view, kind + " " + nameOrId + " not found");
    }
    // Streams the array; a header lists earlier objects that had the same name.
    ApiResponse response = new HistoryLists(diskExecutor).array(newest);
    return object == null
        ? response
        : lookup.withPreviousIds(
            response, object, nameOrId, each -> visibility.canSeeAnyEventOf(each.persistenceId()));
  }

  /**
   * Returns the sequence number of the last event that the client may see. For an object whose
   * labels moved it out of the client's rights, the visible history ends at that change.
   */
  private static long lastVisible(EntityEvents events, EventVisibility visibility) {
    return events
        .backwardsFrom(
            events.lastSequenceNr(),
            1,
            event ->
                Optional.of(event.sequenceNr())
                    .filter(_ -> visibility.canSee(LoggedEvents.of(event))))
        .findFirst()
        .orElse(0L);
  }

  /** Summarizes events in order, each against the view (the swarm's state) just before it. */
  private static final class Summaries {
    private final LiveView live;
    private final SwarmHistory history;
    private final EventVisibility visibility;
    private final SecretMasking masking;
    private SwarmView viewBefore = SwarmView.empty();

    Summaries(
        LiveView live, SwarmHistory history, EventVisibility visibility, SecretMasking masking) {
      this.masking = masking;
      this.visibility = visibility;
      this.live = live;
      this.history = history;
    }

    ObjectNode json(LoggedEvent event) {
      if (event.recorded().event() instanceof EmptiedEvent) { // retention has erased its content
        return EventJson.of(event, EventSummary.of(live.current(), event));
      }
      viewBefore =
          live.at(
              event.index() - 1,
              viewBefore,
              after -> history.eventsAfter(after, SwarmHistory.PAGE_SIZE));
      return EventJson.of(
          event, EventSummary.of(visibility.visibleStateBefore(viewBefore, event), event, masking));
    }
  }
}
