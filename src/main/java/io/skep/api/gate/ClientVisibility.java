package io.skep.api.gate;

import io.skep.access.HistoryVisibility;
import io.skep.api.http.ApiRequest;
import io.skep.audit.history.EventVisibility;
import io.skep.state.SwarmView;

/** Determines which part of the event history the client of a request may see. */
public final class ClientVisibility {
  private ClientVisibility() {}

  /** Returns what the client may see. Only the manager that it is connected to knows its rights. */
  public static HistoryVisibility of(ApiRequest request) {
    return new HistoryVisibility(request.principal().subject(), request.readRights());
  }

  /** Returns a lookup that finds only objects which the client may see or once could see. */
  public static HistoryLookup lookup(
      SwarmHistory history, SwarmView view, EventVisibility visibility) {
    return new HistoryLookup(history, view, visibility::canSeeAnyEventOf);
  }

  /** Returns a filter that applies the client's rights to the events of this swarm. */
  public static EventVisibility of(ApiRequest request, ActiveSwarm swarm) {
    return new EventVisibility(of(request), swarm.history()::eventsOf, swarm.view()::current);
  }
}
