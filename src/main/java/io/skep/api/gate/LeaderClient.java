package io.skep.api.gate;

import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Forwards requests from this manager to the leader. Thread-safe; never blocks.
 *
 * <p>Only the leader decides on writes, based on its own view. So a follower forwards the whole
 * request instead of the resulting commands.
 */
public interface LeaderClient {
  /** The client of a swarm with a single manager, which is always the leader. */
  LeaderClient SINGLE_MANAGER =
      new LeaderClient() {
        @Override
        public CompletionStage<ApiResponse> runOnLeader(ApiRequest request, Handler localHandler) {
          return localHandler.handle(request);
        }

        @Override
        public Optional<String> staleReason() {
          return Optional.empty();
        }
      };

  /**
   * Runs the request on the leader.
   *
   * @param localHandler handles the request if this manager leads
   * @return the response, once this manager's view includes the changes it reports. Fails with
   *     {@link io.skep.api.http.ApiException} and Swarm's message if there is no leader for some
   *     time
   */
  CompletionStage<ApiResponse> runOnLeader(ApiRequest request, Handler localHandler);

  /**
   * Handles a read on this manager, once its view includes all changes acknowledged before this
   * call. If the view cannot catch up, the leader answers.
   *
   * @param localHandler answers from this manager's view
   * @return the response; fails with {@link io.skep.api.http.ApiException} and Swarm's message if
   *     there is no leader for some time, as this manager's data may then be outdated
   */
  default CompletionStage<ApiResponse> read(ApiRequest request, Handler localHandler) {
    return localHandler.handle(request);
  }

  /**
   * Completes once this manager's view includes all changes that any manager acknowledged before
   * this call. Fails if there is no leader for some time, or if the view cannot catch up.
   */
  default CompletionStage<Void> upToDate() {
    return CompletableFuture.completedStage(null);
  }

  /** Why this manager's data may be outdated; empty if it is up to date. */
  Optional<String> staleReason();
}
