package io.skep.api.gate;

import io.skep.access.Sight;
import io.skep.api.http.ApiRequest;
import io.skep.audit.history.EventSight;
import io.skep.state.SwarmView;

/** Finds how much of the past the client of a request may see. */
public final class Sights {
  private Sights() {}

  /** Returns its sight. Only the manager that the client is connected to knows it. */
  public static Sight of(ApiRequest request) {
    return new Sight(request.principal().subject(), request.shown());
  }

  /** Returns a lookup that finds only what is or was in sight. */
  public static HistoryLookup lookup(SwarmHistory history, SwarmView view, EventSight sight) {
    return new HistoryLookup(history, view, sight::hasSeen);
  }

  /** Returns its sight of this swarm's history. */
  public static EventSight of(ApiRequest request, ActiveSwarm swarm) {
    return new EventSight(of(request), swarm.history()::eventsOf);
  }
}
