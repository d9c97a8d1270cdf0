package io.skep.api.network;

import io.skep.api.gate.Gate;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.proxy.LocalNetworks;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Serves requests for networks while the swarm's state is not available. The engine's networks can
 * still be inspected. Requests that need the swarm's state fail: lists, and networks that the
 * engine does not have.
 */
record UnmanagedNetworks(Gate gate, LocalNetworks local) {
  /** Wraps a handler that needs the swarm's state, and falls back to the engine without it. */
  Handler orLocal(Handler handler) {
    return request ->
        isLocal(request)
            ? handler.handle(request)
            : gate.upToDate(request)
                .handle((there, refusal) -> answer(handler, request, refusal))
                .thenCompose(answer -> answer);
  }

  private CompletionStage<ApiResponse> answer(
      Handler handler, ApiRequest request, @Nullable Throwable refusal) {
    if (refusal == null) {
      return handler.handle(request);
    }
    return isOfOne(request)
        ? local.answer(request).thenApply(engines -> found(engines, refusal))
        : CompletableFuture.failedFuture(refusal);
  }

  private static ApiResponse found(ApiResponse engines, Throwable refusal) {
    if (engines.status() == 404) {
      throw new CompletionException(refusal);
    }
    return engines;
  }

  private static boolean isOfOne(ApiRequest request) {
    return !request.path().equals("/networks");
  }

  /** Whether the client asks only for networks of the engine. */
  private static boolean isLocal(ApiRequest request) {
    return isOfOne(request)
        ? request.query().text("scope").equals("local")
        : request.filters(400).getOrDefault("scope", List.of()).equals(List.of("local"));
  }
}
