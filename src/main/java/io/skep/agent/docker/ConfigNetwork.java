package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.EngineException;
import io.skep.model.spec.NodeNetwork;
import java.util.List;

/**
 * Reads the settings of a config-only network on this node. They are copied into the new network,
 * because Docker Engine does not accept labels together with {@code ConfigFrom}.
 */
record ConfigNetwork(EngineNetworks networks, String name) {
  /** Returns the settings as fields of the request that creates the given network. */
  ObjectNode settingsFor(NodeNetwork network) {
    JsonNode config =
        networks
            .findByName(name)
            .filter(found -> found.path("ConfigOnly").asBoolean())
            .orElseThrow(
                () ->
                    EngineException.refused(
                        "configuration network \"" + name + "\" does not exist"));
    ObjectNode body = EngineApi.JSON.createObjectNode();
    for (String field : List.of("EnableIPv4", "EnableIPv6", "IPAM", "Options", "Labels")) {
      if (config.hasNonNull(field)) {
        body.set(field, config.path(field));
      }
    }
    if (config.at("/IPAM/Config").isEmpty() && networks.isDocker28OrLater()) {
      body.set("IPAM", probeIpam(network));
    }
    return body;
  }

  /**
   * Returns the IPAM settings of a temporary network created from the config-only network, because
   * Docker Engine 29 does not show the subnets of the config-only network itself.
   */
  private JsonNode probeIpam(NodeNetwork network) {
    String probeName = "skep-sample-" + network.id();
    ObjectNode request =
        EngineApi.JSON
            .createObjectNode()
            .put("Name", probeName)
            .put("Driver", network.spec().driver())
            .put("Internal", network.spec().internal());
    request.putObject("ConfigFrom").put("Network", name);
    if (networks.findByName(probeName).isEmpty()) { // A crash of Skep may have left it behind.
      networks.create(request);
    }
    JsonNode created =
        networks
            .findByName(probeName)
            .orElseThrow(
                () -> EngineException.unavailable("network " + probeName + " was removed"));
    networks.remove(created);
    return created.path("IPAM");
  }
}
