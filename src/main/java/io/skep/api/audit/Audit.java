package io.skep.api.audit;

import io.skep.api.http.ApiRequest;
import io.skep.audit.history.EventHistory;
import io.skep.state.LiveView;
import java.util.function.LongSupplier;

/** What the audit routes read: the history, the current swarm state, the last committed index. */
public record Audit(EventHistory history, LiveView view, LongSupplier lastIndex) {
  /** Returns a copy whose reads throw an ApiException once the client has disconnected. */
  Audit forRequest(ApiRequest request) {
    return new Audit(history.checkedBy(request::requireConnected), view, lastIndex);
  }
}
