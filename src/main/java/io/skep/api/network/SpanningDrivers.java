package io.skep.api.network;

import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.proxy.LocalNetworks;
import io.skep.api.proxy.MadeNetwork;
import io.skep.model.spec.validation.NetworkSpecs;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Rejects networks of driver plugins with global (multi-host) scope, which the swarm does not
 * support. An engine reveals a plugin's scope only when it is asked to create a network with it.
 */
record SpanningDrivers(LocalNetworks local) {
  private static final int FAILED = 500;
  private static final String OUTSIDE = "This node is not a swarm manager";

  /**
   * Creates a network on the engine. For a global-scope plugin, some engines fail because they are
   * not in a Docker swarm; others create the network, which is then removed again.
   */
  CompletionStage<ApiResponse> create(ApiRequest request, String driver) {
    return local
        .create(request)
        .thenCompose(
            made ->
                spans(request, driver, made)
                    .thenCompose(
                        spans ->
                            spans
                                ? refusal(request, driver)
                                : CompletableFuture.completedFuture(made)));
  }

  private CompletionStage<Boolean> spans(ApiRequest request, String driver, ApiResponse made) {
    String id = MadeNetwork.tree(made).path("Id").asText();
    if (id.isEmpty() || driver.isEmpty() || NetworkSpecs.isBuiltIn(driver)) {
      return CompletableFuture.completedFuture(
          made.status() >= FAILED
              && made.body() instanceof ApiResponse.Whole whole
              && whole.bytes().utf8String().contains(OUTSIDE));
    }
    return local
        .find(request, id)
        .thenCompose(
            found ->
                MadeNetwork.tree(found).path("Scope").asText().equals("global")
                    ? local.remove(request, id).thenApply(removed -> true)
                    : CompletableFuture.completedFuture(false));
  }

  private CompletionStage<ApiResponse> refusal(ApiRequest request, String driver) {
    return local
        .plugin(request, driver)
        .thenApply(
            managed ->
                managed.status() == 200
                    ? ApiResponse.error(
                        501,
                        "network plugin %s has global scope (expected: one of local scope)"
                            .formatted(driver))
                    : ApiResponse.error(
                        400,
                        "rpc error: code = InvalidArgument desc = legacy plugin "
                            + driver
                            + " of type NetworkDriver is not supported in swarm mode"));
  }
}
