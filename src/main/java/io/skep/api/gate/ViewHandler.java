package io.skep.api.gate;

import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.state.SwarmView;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Handles requests that only read from the swarm's view; see {@link Gate#ofView}. */
@FunctionalInterface
public interface ViewHandler {
  /**
   * Handles a request, like {@link io.skep.api.http.Handler}.
   *
   * @param view returns the view of the moment that the client asks about. A handler calls it once,
   *     so that its response is of one moment, and after it has checked the request. Throws {@link
   *     io.skep.api.http.ApiException} 503 if this node is not a manager
   */
  CompletionStage<ApiResponse> handle(ApiRequest request, Supplier<SwarmView> view);
}
