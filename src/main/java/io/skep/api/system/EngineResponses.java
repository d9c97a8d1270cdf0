package io.skep.api.system;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Json;
import io.skep.api.proxy.EngineClient;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;

/** Rewrites Docker Engine's JSON responses before they are passed to clients. */
final class EngineResponses {

  private EngineResponses() {}

  /** Modifies the object in a successful response; any other response is passed on unchanged. */
  static ApiResponse rewrite(EngineClient.Response response, UnaryOperator<ObjectNode> change) {
    if (response.head().status() != 200) {
      return new ApiResponse(
          response.head().status(),
          response.head().headers().value("Content-Type"),
          List.of(),
          new ApiResponse.InMemory(response.body()));
    }
    try {
      if (Json.tree(response.body()) instanceof ObjectNode object) {
        return ApiResponse.json(200, change.apply(object));
      }
    } catch (IOException malformed) {
      throw new ApiException(502, "the engine's response is not JSON: " + malformed.getMessage());
    }
    throw new ApiException(502, "the engine's response is not a JSON object");
  }
}
