package io.skep.api.gate;

import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.state.SwarmView;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Handles requests that only read a view: the swarm's current or past state. */
@FunctionalInterface
public interface ViewHandler {
  /**
   * Handles a request. {@code view} supplies the swarm's state at the requested moment, or throws
   * {@link io.skep.api.http.ApiException} 503 if this node is not a manager. Call it after
   * validating the request, and only once, so that the response reflects a single state.
   */
  CompletionStage<ApiResponse> handle(ApiRequest request, Supplier<SwarmView> view);
}
