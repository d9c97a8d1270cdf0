package io.skep.api.resource;

import io.skep.api.gate.Gate;
import io.skep.api.http.Handler;

/** Keeps the lists of a limited client on this manager, as the leader would show everything. */
public final class LimitedReads {
  private LimitedReads() {}

  /** Like {@link Gate#reading}, but a request whose response is limited is never passed on. */
  public static Handler reading(Gate gate, Handler handler) {
    Handler anywhere = gate.reading(handler);
    Handler here = gate.viewing(handler);
    return request -> (request.isLimited() ? here : anywhere).handle(request);
  }
}
