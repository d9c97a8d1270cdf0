package io.skep.api.audit;

import io.skep.api.http.ApiRequest;
import io.skep.audit.history.EventHistory;
import io.skep.state.LiveView;
import java.util.function.LongSupplier;

/**
 * The data that the audit endpoints read.
 *
 * @param lastIndex the index of the last committed event
 */
public record Audit(EventHistory history, LiveView view, LongSupplier lastIndex) {
  /** Returns the same, but reads end with an ApiException once the client has left. */
  Audit readFor(ApiRequest request) {
    return new Audit(history.checkedBy(request::requireClient), view, lastIndex);
  }
}
