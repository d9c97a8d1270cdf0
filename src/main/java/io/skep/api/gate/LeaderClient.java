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
 * <p>Only the leader decides on writes, based on its own view (its in-memory swarm state). So a
 * follower forwards the whole request instead of the resulting commands. Without a leader for some
 * time, requests fail with {@link io.skep.api.http.ApiException} and Swarm's message.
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
   * Runs the request on the leader, with the local handler if this manager leads. Completes once
   * this manager's view includes the changes that the response reports.
   */
  CompletionStage<ApiResponse> runOnLeader(ApiRequest request, Handler localHandler);

  /** Handles a read here after {@link #upToDate}; if the view cannot catch up, the leader does. */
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
