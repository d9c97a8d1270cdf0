package io.skep.api.gate;

import io.skep.access.Sight;
import io.skep.api.http.ApiRequest;
import io.skep.audit.history.EventSight;
import io.skep.state.SwarmView;

/** Determines which part of the event history the client of a request may see. */
public final class Sights {
  private Sights() {}

  /** Returns what the client may see. Only the manager that it is connected to knows its rights. */
  public static Sight of(ApiRequest request) {
    return new Sight(request.principal().subject(), request.shown());
  }

  /** Returns a lookup that finds only objects which the client may see or once could see. */
  public static HistoryLookup lookup(SwarmHistory history, SwarmView view, EventSight sight) {
    return new HistoryLookup(history, view, sight::hasSeen);
  }

  /** Returns a filter that applies the client's rights to the events of this swarm. */
  public static EventSight of(ApiRequest request, ActiveSwarm swarm) {
    return new EventSight(of(request), swarm.history()::eventsOf);
  }
}
