package io.skep.api.network;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Json;
import io.skep.api.proxy.LocalNetworks;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Rejects a network name as ambiguous if both the local Docker Engine and the swarm have it. */
final class NetworkNameConflicts {
  private final LocalNetworks local;

  NetworkNameConflicts(LocalNetworks local) {
    this.local = local;
  }

  /** Calls {@code next}, or fails with 400 if the client gave a name that the engine has too. */
  CompletionStage<ApiResponse> unlessAmbiguous(
      ApiRequest request, String id, String message, Supplier<CompletionStage<ApiResponse>> next) {
    String nameOrId = request.variable("id");
    if (nameOrId.equals(id)) {
      return next.get();
    }
    return local
        .find(request, nameOrId)
        .thenCompose(
            engineResponse ->
                isNamed(engineResponse, nameOrId)
                    ? CompletableFuture.failedFuture(new ApiException(400, message))
                    : next.get());
  }

  private static boolean isNamed(ApiResponse engineResponse, String name) {
    if (engineResponse.status() != 200
        || !(engineResponse.body() instanceof ApiResponse.InMemory whole)) {
      return false;
    }
    try {
      JsonNode network = Json.tree(whole.bytes());
      return network.path("Name").asText().equals(name);
    } catch (IOException e) {
      throw new ApiException(502, "the engine's answer is no JSON: " + e.getMessage());
    }
  }
}
