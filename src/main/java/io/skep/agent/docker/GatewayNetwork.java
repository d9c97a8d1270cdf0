package io.skep.agent.docker;

import static io.skep.agent.engine.OverlayNames.BRIDGE_NAME_OPTION;
import static io.skep.agent.engine.OverlayNames.GATEWAY_BRIDGE;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.TaskLabels;
import java.util.List;
import java.util.Optional;

/**
 * Manages the network {@code docker_gwbridge}, through which containers of overlay networks reach
 * the outside. An existing one, left by Docker Swarm or prepared by a user, is adopted. If a
 * required option is missing, the network is replaced by a copy with that option. The copy stores
 * the original's settings in a label, so that the original can be restored.
 */
final class GatewayNetwork {
  /** The prefix of container interface names in this network before Docker 28. */
  static final String INTERFACE_PREFIX = "ethgw";

  /** Keeps {@code eth0} free for the overlay; only Docker 28 and later can name interfaces. */
  private static final String INTERFACE_PREFIX_OPTION = "com.docker.network.container_iface_prefix";

  private static final List<String> COPIED_FIELDS =
      List.of(
          "Name",
          "Driver",
          "EnableIPv4",
          "EnableIPv6",
          "IPAM",
          "Internal",
          "Attachable",
          "Options",
          "Labels");

  private final EngineNetworks networks;
  private final BridgeSubnets subnets;

  GatewayNetwork(EngineNetworks networks, BridgeSubnets subnets) {
    this.networks = networks;
    this.subnets = subnets;
  }

  /** Creates or adopts the network. Throws {@link EngineException} if an existing one is unfit. */
  void ensure() {
    Optional<JsonNode> found = networks.findByName(GATEWAY_BRIDGE);
    if (found.isEmpty()) {
      ObjectNode body = subnets.withSubnet(withRequiredSettings(OverlayJson.gatewayNetwork()));
      networks.create(body);
      subnets.recordSubnet(body);
      return;
    }
    JsonNode existing = found.get();
    subnets.recordSubnet(existing);
    if (!existing.path("Driver").asText().equals("bridge")
        || existing.path("Internal").asBoolean()
        || !existing.path("EnableIPv4").asBoolean(true)) {
      throw unusableError("is not a bridge with a way out over IPv4");
    }
    boolean hasBridgeName =
        existing.path("Options").path(BRIDGE_NAME_OPTION).asText().equals(GATEWAY_BRIDGE);
    if (hasBridgeName
        && (networks.isDocker28OrLater()
            || existing.path("Options").has(INTERFACE_PREFIX_OPTION))) {
      return;
    }
    if (networks.removeIfUnused(existing)) {
      replace(existing);
    } else if (!hasBridgeName) {
      throw unusableError(
          "is in use and lacks the option " + BRIDGE_NAME_OPTION + "=" + GATEWAY_BRIDGE);
    }
  }

  private static EngineException unusableError(String reason) {
    return EngineException.refused(
        ("overlay networks need the network %s, but the one on this node %s: disconnect its"
                + " containers and remove it, and the node creates its own")
            .formatted(GATEWAY_BRIDGE, reason));
  }

  private void replace(JsonNode removed) {
    ObjectNode original = removed.<ObjectNode>deepCopy().retain(COPIED_FIELDS);
    ObjectNode copy = withRequiredSettings(original.deepCopy());
    if (EngineNetworks.swarmId(removed).isEmpty()) { // this node did not create it
      copy.withObjectProperty("Labels").put(TaskLabels.NETWORK_OLD_SETTINGS, original.toString());
    }
    try {
      networks.create(copy);
    } catch (EngineException e) {
      networks.create(original);
      throw e;
    }
  }

  private ObjectNode withRequiredSettings(ObjectNode body) {
    body.put("CheckDuplicate", true);
    body.withObjectProperty("Labels").put(TaskLabels.NETWORK_ID, NetworkEngine.GATEWAY);
    ObjectNode options = body.withObjectProperty("Options").put(BRIDGE_NAME_OPTION, GATEWAY_BRIDGE);
    if (!networks.isDocker28OrLater() && !options.has(INTERFACE_PREFIX_OPTION)) {
      options.put(INTERFACE_PREFIX_OPTION, INTERFACE_PREFIX);
    }
    return body;
  }

  /** Removes the network if unused, and restores any it replaced; returns whether it is gone. */
  boolean removeIfUnused(JsonNode network) {
    String original = network.path("Labels").path(TaskLabels.NETWORK_OLD_SETTINGS).asText();
    try {
      JsonNode settings = EngineApi.JSON.readTree(original);
      boolean gone = networks.removeIfUnused(network);
      if (gone && settings.isObject()) {
        networks.create(settings);
      }
      return gone;
    } catch (JsonProcessingException e) {
      throw EngineException.refused(
          "label " + TaskLabels.NETWORK_OLD_SETTINGS + ": " + original + " (expected: JSON)");
    }
  }
}
