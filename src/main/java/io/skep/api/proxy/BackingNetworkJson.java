package io.skep.api.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.engine.TaskLabels;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Json;
import io.skep.model.spec.NetworkSpec;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Converts the JSON of a backing network, which Skep creates in a node's Docker Engine for the
 * tasks on a swarm network. To the engine it is an ordinary network; clients see the swarm network,
 * with the details from this node. The gateway network is {@code docker_gwbridge}.
 */
public final class BackingNetworkJson {
  private BackingNetworkJson() {}

  /** The id of the swarm network; empty if this is an ordinary network of the engine. */
  public static Optional<String> swarmId(JsonNode network) {
    return Optional.of(network.path("Labels").path(TaskLabels.NETWORK_ID).asText())
        .filter(id -> !id.isEmpty() && !id.equals(NetworkEngine.GATEWAY));
  }

  /**
   * Rewrites a backing network's JSON in place to look like its swarm network. Other networks are
   * unchanged, except that Skep's own labels are removed from the gateway network.
   */
  public static JsonNode forClient(JsonNode network) {
    if (isGateway(network) && network.get("Labels") instanceof ObjectNode labels) {
      labels.remove(List.of(TaskLabels.NETWORK_ID, TaskLabels.NETWORK_OLD_SETTINGS));
    }
    if (!(network instanceof ObjectNode backing) || swarmId(network).isEmpty()) {
      return network;
    }
    backing.put("Id", swarmId(network).get()).put("Scope", "swarm");
    String bridge = backing.path("Options").path(OverlayNames.BRIDGE_NAME_OPTION).asText("");
    if (OverlayNames.isOverlayBridge(bridge)) {
      backing.put("Driver", "overlay");
      backing.putObject("Options").put(NetworkSpec.VXLANS_OPTION, bridge.replaceAll("[^0-9]", ""));
      backing.path("IPAM").path("Config").forEach(pool -> ((ObjectNode) pool).remove("IPRange"));
    }
    if (backing.get("Labels") instanceof ObjectNode labels) {
      labels.remove(TaskLabels.NETWORK_FORWARDING_OFF);
      if (labels.has(TaskLabels.NETWORK_INTERNAL)) {
        backing.put("Internal", labels.remove(TaskLabels.NETWORK_INTERNAL).asBoolean());
      }
      if (labels.has(TaskLabels.NETWORK_NAME)) {
        backing.set("Name", labels.remove(TaskLabels.NETWORK_NAME));
      }
      backing
          .withObject("/ConfigFrom")
          .put("Network", labels.path(TaskLabels.NETWORK_CONFIG).asText());
      labels.remove(TaskLabels.NETWORK_ID);
      labels.remove(TaskLabels.NETWORK_CONFIG);
    }
    return backing;
  }

  static ApiResponse forClient(ApiResponse response) {
    JsonNode network = parseBody(response);
    return swarmId(network).isPresent() || isGateway(network)
        ? ApiResponse.json(200, forClient(network))
        : response;
  }

  private static boolean isGateway(JsonNode network) {
    return network
        .path("Labels")
        .path(TaskLabels.NETWORK_ID)
        .asText()
        .equals(NetworkEngine.GATEWAY);
  }

  /** Parses the body of a successful response; returns an empty text node for any other. */
  public static JsonNode parseBody(ApiResponse response) {
    try {
      return response.status() / 100 == 2 && response.body() instanceof ApiResponse.InMemory whole
          ? Json.tree(whole.bytes())
          : JsonNodeFactory.instance.textNode("");
    } catch (IOException e) {
      throw new ApiException(502, "the engine's response is not JSON: " + e.getMessage());
    }
  }
}
