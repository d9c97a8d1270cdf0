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
 * Creates networks with unique names. Since API 1.44, engines always check for duplicates; older
 * ones only do so if {@code CheckDuplicate} is set.
 */
public final class NetworkCreation implements Handler {

  private static final ApiVersion ALWAYS_CHECKED = new ApiVersion(1, 44);
  private static final ApiVersion WITHOUT_IPV4 = new ApiVersion(1, 48);

  private final EngineProxy engineProxy;

  NetworkCreation(EngineProxy engineProxy) {
    this.engineProxy = engineProxy;
  }

  /** Whether network names are always unique in this API version, whatever the request says. */
  public static boolean alwaysChecked(ApiVersion version) {
    return version.compareTo(ALWAYS_CHECKED) >= 0;
  }

  @Override
  public CompletionStage<ApiResponse> handle(ApiRequest request) {
    return engineProxy
        .lacksAny(request.version(), ALWAYS_CHECKED, WITHOUT_IPV4)
        .thenCompose(
            lacks ->
                RelayedRequests.send(
                    engineProxy,
                    request,
                    request.rawQuery(),
                    lacks ? lowered(request) : request.body()))
        .thenApply(RelayedRequests::answer);
  }

  private ByteString lowered(ApiRequest request) {
    if (!(request.json() instanceof ObjectNode network)) {
      return request.body();
    }
    ApiVersion spoken = engineProxy.facts().apiVersion();
    if (!network.path("EnableIPv4").asBoolean(true)) {
      throw DowngradedContainer.lacking("a network without IPv4", WITHOUT_IPV4, spoken);
    }
    return alwaysChecked(spoken) ? request.body() : Json.line(network.put("CheckDuplicate", true));
  }
}
