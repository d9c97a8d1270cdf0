package io.skep.agent.docker;

import static io.skep.agent.engine.OverlayNames.BRIDGE;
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
  /** The prefix of container interface names in this network, where it is not {@code eth}. */
  static final String DEVICES = "ethgw";

  /** Used to keep {@code eth0} for the overlay on engines that cannot name single interfaces. */
  private static final String PREFIX = "com.docker.network.container_iface_prefix";

  private static final List<String> SETTINGS =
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
    Optional<JsonNode> found = networks.named(GATEWAY_BRIDGE);
    if (found.isEmpty()) {
      ObjectNode body = subnets.chosenFor(completed(OverlayJson.gateway()));
      networks.create(body);
      subnets.note(body);
      return;
    }
    JsonNode there = found.get();
    subnets.note(there);
    if (!there.path("Driver").asText().equals("bridge")
        || there.path("Internal").asBoolean()
        || !there.path("EnableIPv4").asBoolean(true)) {
      throw unfit("is not a bridge with a way out over IPv4");
    }
    boolean named = there.path("Options").path(BRIDGE).asText().equals(GATEWAY_BRIDGE);
    if (named && (networks.isRecent() || there.path("Options").has(PREFIX))) {
      return;
    }
    if (networks.removeUnused(there)) {
      replace(there);
    } else if (!named) {
      throw unfit("is in use and lacks the option " + BRIDGE + "=" + GATEWAY_BRIDGE);
    }
  }

  private static EngineException unfit(String why) {
    return EngineException.refused(
        ("overlay networks need the network %s, but the one on this node %s: disconnect its"
                + " containers and remove it, and the node creates its own")
            .formatted(GATEWAY_BRIDGE, why));
  }

  private void replace(JsonNode removed) {
    ObjectNode original = removed.<ObjectNode>deepCopy().retain(SETTINGS);
    ObjectNode copy = completed(original.deepCopy());
    if (EngineNetworks.swarmId(removed).isEmpty()) {
      copy.withObjectProperty("Labels").put(TaskLabels.NETWORK_ORIGINAL, original.toString());
    }
    try {
      networks.create(copy);
    } catch (EngineException e) {
      networks.create(original);
      throw e;
    }
  }

  private ObjectNode completed(ObjectNode body) {
    body.put("CheckDuplicate", true);
    body.withObjectProperty("Labels").put(TaskLabels.NETWORK_ID, NetworkEngine.GATEWAY);
    ObjectNode options = body.withObjectProperty("Options").put(BRIDGE, GATEWAY_BRIDGE);
    if (!networks.isRecent() && !options.has(PREFIX)) {
      options.put(PREFIX, DEVICES);
    }
    return body;
  }

  /**
   * Removes the network that this node created, unless a container needs it, and restores the
   * original that it replaced, if any. Returns whether this node's network is gone.
   */
  boolean removeUnused(JsonNode ours) {
    String original = ours.path("Labels").path(TaskLabels.NETWORK_ORIGINAL).asText();
    try {
      JsonNode settings = EngineApi.JSON.readTree(original);
      boolean gone = networks.removeUnused(ours);
      if (gone && settings.isObject()) {
        networks.create(settings);
      }
      return gone;
    } catch (JsonProcessingException e) {
      throw EngineException.refused(
          "label " + TaskLabels.NETWORK_ORIGINAL + ": " + original + " (expected: JSON)");
    }
  }
}
