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
 * The network {@code docker_gwbridge}, through which containers of overlay networks reach the
 * outside. One that exists already, as Docker Swarm leaves it or as a user has prepared it, is
 * adopted. If it lacks an option, a copy with that option takes its place for the time being, and
 * carries the original's settings in a label.
 */
final class GatewayNetwork {
  /** How the names of containers' interfaces in this network begin, if not with {@code eth}. */
  static final String DEVICES = "ethgw";

  /** Keeps {@code eth0} for the overlay, where the engine cannot name a single interface. */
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

  /** Creates or adopts the network. Throws (refused) if the existing one cannot serve. */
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
   * Removes the network that this node has made, unless a container needs it, and puts back the one
   * that it stood for. Returns whether it is gone.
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
