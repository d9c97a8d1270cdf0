package io.skep.api.node;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.resource.ErrorResponses;
import java.util.concurrent.CompletionStage;

/** {@code POST /skep/v1/address}: changes the address that this node advertises. */
public final class AddressRoutes {
  private static final String PATH = "/skep/v1/address";

  private final SwarmLifecycle lifecycle;

  public AddressRoutes(SwarmLifecycle lifecycle) {
    this.lifecycle = lifecycle;
  }

  public void addTo(Router.Builder routes) {
    routes.post(PATH, this::move);
  }

  private CompletionStage<ApiResponse> move(ApiRequest request) {
    String address = request.json().path("address").asText();
    if (address.isEmpty()) {
      throw new ApiException(400, "address: missing (expected: an IP address or an interface)");
    }
    return lifecycle
        .move(address, ErrorResponses.meta(request))
        .thenApply(
            moved ->
                ApiResponse.json(
                    200,
                    JsonNodeFactory.instance
                        .objectNode()
                        .put("address", lifecycle.localStatus().address())));
  }
}
