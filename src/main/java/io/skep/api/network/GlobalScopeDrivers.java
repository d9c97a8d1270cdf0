package io.skep.api.network;

import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.proxy.BackingNetworkJson;
import io.skep.api.proxy.LocalNetworks;
import io.skep.model.spec.validation.NetworkSpecs;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Rejects networks of driver plugins with global (multi-host) scope, which the swarm does not
 * support. An engine reveals a plugin's scope only when it is asked to create a network with it.
 */
record GlobalScopeDrivers(LocalNetworks local) {
  private static final int SERVER_ERROR = 500;
  private static final String NOT_A_MANAGER_MESSAGE = "This node is not a swarm manager";

  /**
   * Creates a network on the engine. For a global-scope plugin, some engines fail because they are
   * not in a Docker swarm; others create the network, which is then removed again.
   */
  CompletionStage<ApiResponse> create(ApiRequest request, String driver) {
    return local
        .create(request)
        .thenCompose(
            created ->
                detectAndRemoveGlobal(request, driver, created)
                    .thenCompose(
                        isGlobal ->
                            isGlobal
                                ? refusal(request, driver)
                                : CompletableFuture.completedFuture(created)));
  }

  private CompletionStage<Boolean> detectAndRemoveGlobal(
      ApiRequest request, String driver, ApiResponse created) {
    String id = BackingNetworkJson.parseBody(created).path("Id").asText();
    if (id.isEmpty() || driver.isEmpty() || NetworkSpecs.isBuiltIn(driver)) {
      return CompletableFuture.completedFuture(
          created.status() >= SERVER_ERROR
              && created.body() instanceof ApiResponse.InMemory whole
              && whole.bytes().utf8String().contains(NOT_A_MANAGER_MESSAGE));
    }
    return local
        .find(request, id)
        .thenCompose(
            found ->
                BackingNetworkJson.parseBody(found).path("Scope").asText().equals("global")
                    ? local.remove(request, id).thenApply(removed -> true)
                    : CompletableFuture.completedFuture(false));
  }

  private CompletionStage<ApiResponse> refusal(ApiRequest request, String driver) {
    return local
        .inspectPlugin(request, driver)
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
