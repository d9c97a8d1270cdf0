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
   * @param view supplies the swarm state at the requested moment, or throws {@link
   *     io.skep.api.http.ApiException} 503 if this node is not a manager. Call it after validating
   *     the request, and only once, so that the response reflects a single state.
   */
  CompletionStage<ApiResponse> handle(ApiRequest request, Supplier<SwarmView> view);
}
