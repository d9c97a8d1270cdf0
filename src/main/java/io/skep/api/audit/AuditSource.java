package io.skep.api.audit;

import io.skep.api.http.ApiRequest;
import io.skep.audit.history.EventHistory;
import io.skep.state.LiveView;
import java.util.function.LongSupplier;

/** What the audit routes read: the history, the current swarm state, the last committed index. */
public record AuditSource(EventHistory history, LiveView view, LongSupplier lastIndex) {
  /** Returns a copy whose reads throw an ApiException once the client has disconnected. */
  AuditSource forRequest(ApiRequest request) {
    return new AuditSource(history.checkedBy(request::requireConnected), view, lastIndex);
  }
}
