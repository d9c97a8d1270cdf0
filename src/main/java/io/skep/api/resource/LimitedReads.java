package io.skep.api.resource;

import io.skep.api.gate.ManagerGate;
import io.skep.api.http.Handler;

/**
 * Serves a read on this manager if the client may see only some of the objects. Such a request
 * cannot be forwarded, because the leader would return all objects.
 */
public final class LimitedReads {
  private LimitedReads() {}

  /** Wraps a read handler, so that only unrestricted clients' requests may be forwarded. */
  public static Handler localIfRestricted(ManagerGate gate, Handler handler) {
    Handler forwardable = gate.consistentRead(handler);
    Handler localOnly = gate.onThisNode(handler);
    return request -> (request.isRestricted() ? localOnly : forwardable).handle(request);
  }
}
