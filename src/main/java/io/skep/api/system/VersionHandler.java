package io.skep.api.system;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.Handler;
import io.skep.api.proxy.EngineProxy;
import java.util.concurrent.CompletionStage;

/**
 * {@code GET /version}: the engine's response with Skep added to its components, and with the API
 * versions that Skep supports. Requests for versions newer than the engine's are converted for it;
 * versions older than the engine's oldest are refused.
 *
 * <p>Clients need this for version negotiation, so it also works without an engine: the swarm can
 * still be managed then.
 */
record VersionHandler(EngineProxy engineProxy, String skepVersion) implements Handler {
  @Override
  public CompletionStage<ApiResponse> handle(ApiRequest request) {
    return engineProxy
        .get(request.version(), "/version")
        .handle(
            (response, failure) ->
                failure == null
                    ? EngineResponses.rewrite(response, this::merge)
                    : ApiResponse.json(200, withoutEngine()));
  }

  private ObjectNode merge(ObjectNode version) {
    ArrayNode components =
        version.get("Components") instanceof ArrayNode existing
            ? existing
            : version.putArray("Components");
    components.add(skepComponent());
    version.put("ApiVersion", ApiVersion.MAXIMUM.toString());
    ApiVersion engineOldest =
        ApiVersion.parse(version.path("MinAPIVersion").asText()).orElse(ApiVersion.MINIMUM);
    version.put("MinAPIVersion", EngineProxy.oldestServed(engineOldest).toString());
    return version;
  }

  private ObjectNode skepComponent() {
    ObjectNode component = JsonNodeFactory.instance.objectNode();
    component.put("Name", "Skep").put("Version", skepVersion);
    component
        .putObject("Details")
        .put("ApiVersion", ApiVersion.MAXIMUM.toString())
        .put("MinAPIVersion", ApiVersion.MINIMUM.toString())
        .put("Arch", architecture())
        .put("Os", "linux");
    return component;
  }

  private ObjectNode withoutEngine() {
    ObjectNode version = JsonNodeFactory.instance.objectNode();
    version.putObject("Platform").put("Name", "");
    version.putArray("Components").add(skepComponent());
    return version
        .put("Version", skepVersion)
        .put("ApiVersion", ApiVersion.MAXIMUM.toString())
        .put("MinAPIVersion", engineProxy.oldestVersion().toString())
        .put("Os", "linux")
        .put("Arch", architecture());
  }

  private static String architecture() {
    String name = System.getProperty("os.arch", "");
    return name.equals("aarch64") ? "arm64" : name;
  }
}
