package io.skep.api.network;

import io.skep.api.gate.ManagerGate;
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
 * Serves requests for networks while the swarm's state is not available. Docker Engine's own
 * networks can still be inspected; lists, and requests for other networks, fail.
 */
record EngineNetworkFallback(ManagerGate gate, LocalNetworks local) {
  /** Wraps a handler that needs up-to-date swarm state; asks the engine if there is none. */
  Handler orEngine(Handler handler) {
    return request ->
        asksOnlyForLocal(request)
            ? handler.handle(request)
            : gate.upToDate(request)
                .handle((ignored, failure) -> respond(handler, request, failure))
                .thenCompose(response -> response);
  }

  private CompletionStage<ApiResponse> respond(
      Handler handler, ApiRequest request, @Nullable Throwable failure) {
    if (failure == null) {
      return handler.handle(request);
    }
    return isSingleNetwork(request)
        ? local.forward(request).thenApply(engineResponse -> requireFound(engineResponse, failure))
        : CompletableFuture.failedFuture(failure);
  }

  private static ApiResponse requireFound(ApiResponse engineResponse, Throwable failure) {
    if (engineResponse.status() == 404) {
      throw new CompletionException(failure);
    }
    return engineResponse;
  }

  private static boolean isSingleNetwork(ApiRequest request) {
    return !request.path().equals("/networks");
  }

  private static boolean asksOnlyForLocal(ApiRequest request) {
    return isSingleNetwork(request)
        ? request.query().text("scope").equals("local")
        // 400: the status if malformed
        : request.filters(400).getOrDefault("scope", List.of()).equals(List.of("local"));
  }
}
