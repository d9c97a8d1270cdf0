package io.skep.api.proxy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/**
 * Passes network creation on to the Docker Engine, and keeps names unique. Since API 1.44, engines
 * always check for duplicates; older ones only do so if {@code CheckDuplicate} is set.
 */
public final class NetworkCreation implements Handler {

  private static final ApiVersion UNIQUE_NAMES_VERSION = new ApiVersion(1, 44);
  private static final ApiVersion OPTIONAL_IPV4_VERSION = new ApiVersion(1, 48);

  private final EngineProxy engineProxy;

  NetworkCreation(EngineProxy engineProxy) {
    this.engineProxy = engineProxy;
  }

  public static boolean enforcesUniqueNames(ApiVersion version) {
    return version.compareTo(UNIQUE_NAMES_VERSION) >= 0;
  }

  @Override
  public CompletionStage<ApiResponse> handle(ApiRequest request) {
    return engineProxy
        .needsAnyEmulation(request.version(), UNIQUE_NAMES_VERSION, OPTIONAL_IPV4_VERSION)
        .thenCompose(
            isEngineTooOld ->
                RelayedRequests.send(
                    engineProxy,
                    request,
                    request.rawQuery(),
                    isEngineTooOld ? downgradedBody(request) : request.body()))
        .thenApply(RelayedRequests::toResponse);
  }

  private ByteString downgradedBody(ApiRequest request) {
    if (!(request.json() instanceof ObjectNode network)) {
      return request.body();
    }
    ApiVersion engineVersion = engineProxy.facts().apiVersion();
    if (!network.path("EnableIPv4").asBoolean(true)) {
      throw DowngradedContainer.unsupported(
          "a network without IPv4", OPTIONAL_IPV4_VERSION, engineVersion);
    }
    return enforcesUniqueNames(engineVersion)
        ? request.body()
        : Json.line(network.put("CheckDuplicate", true));
  }
}
