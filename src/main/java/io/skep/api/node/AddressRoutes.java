package io.skep.api.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.skep.api.gate.AddressChange;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.resource.ErrorResponses;
import io.skep.node.AdvertiseAddress;
import io.skep.transport.ControlClient;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** {@code POST /skep/v1/address}: changes this node's addresses or its list of managers. */
public record AddressRoutes(SwarmLifecycle lifecycle) {
  private static final String PATH = "/skep/v1/address";
  private static final int MAX_MANAGERS = 16;
  private static final int MAX_ADDRESS_LENGTH = 260;

  public void addTo(Router.Builder routes) {
    routes.post(PATH, this::changeAddresses);
  }

  private CompletionStage<ApiResponse> changeAddresses(ApiRequest request) {
    JsonNode body = request.json();
    AddressChange change =
        new AddressChange(
            optionalText(body, "address"),
            optionalText(body, "dataPathAddress"),
            parseManagers(body));
    if (change.address() == null && change.dataPath() == null && change.managers().isEmpty()) {
      throw new ApiException(400, "address: missing (expected: an IP address or an interface)");
    }
    return lifecycle
        .changeAddresses(change, ErrorResponses.commandMeta(request))
        .thenApply(
            moved ->
                ApiResponse.json(
                    200,
                    JsonNodeFactory.instance
                        .objectNode()
                        .put("address", lifecycle.localStatus().address())));
  }

  private static @Nullable String optionalText(JsonNode body, String field) {
    String text = body.path(field).asText("");
    return text.isEmpty() ? null : text;
  }

  private static List<String> parseManagers(JsonNode body) {
    JsonNode list = body.path("managers");
    if (body.hasNonNull("managers") && (!list.isArray() || list.size() > MAX_MANAGERS)) {
      throw new ApiException(
          400,
          "managers: not valid (expected: a list of at most %d addresses)".formatted(MAX_MANAGERS));
    }
    return list.valueStream().map(each -> parseManager(each.asText())).toList();
  }

  private static String parseManager(String text) {
    try {
      InetSocketAddress address = ControlClient.address(text);
      if (address.getPort() > 0
          && text.length() <= MAX_ADDRESS_LENGTH
          && text.matches("[\\w.:\\[\\]-]+")) {
        return new AdvertiseAddress.HostPort(address.getHostString(), address.getPort()).toString();
      }
    } catch (IllegalArgumentException malformed) {
      throw badManager(text);
    }
    throw badManager(text);
  }

  private static ApiException badManager(String text) {
    return new ApiException(
        400, "manager: " + text + " (expected: HOST, HOST:PORT or [IPV6]:PORT)");
  }
}
