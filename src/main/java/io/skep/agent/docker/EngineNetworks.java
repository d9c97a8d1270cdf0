package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.EngineException.Kind;
import io.skep.agent.engine.HostIpv6;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.UrlText;
import io.skep.model.spec.IpBlock;
import io.skep.model.spec.StrictAddresses;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A client for Docker Engine's {@code /networks} API. Networks are passed as the engine's JSON. */
final class EngineNetworks {
  private static final Set<String> ENDED_STATES = Set.of("exited", "dead", "removing");

  private final EngineApi api;

  EngineNetworks(EngineApi api) {
    this.api = api;
  }

  static String name(JsonNode network) {
    return network.path("Name").asText();
  }

  /** Returns the network's ID in the swarm; empty if Skep did not create the network. */
  static String swarmId(JsonNode network) {
    return network.path("Labels").path(TaskLabels.NETWORK_ID).asText();
  }

  /** Whether the engine is Docker 28 or later, with gateway priorities and interface names. */
  boolean isDocker28OrLater() {
    return api.version().isAtLeast(EngineApiVersion.GATEWAY_PRIORITY);
  }

  /** Returns {@code default-address-pools}; a Jackson MissingNode if they are not configured. */
  JsonNode defaultAddressPools() {
    return api.get("/info", QueryString.NONE).path("DefaultAddressPools");
  }

  List<JsonNode> all() {
    return api.get("/networks", QueryString.NONE).valueStream().toList();
  }

  /** Lists the networks that have a label, given as {@code KEY} or {@code KEY=VALUE}. */
  List<JsonNode> withLabel(String label) {
    return api.get("/networks", QueryString.of("filters", filter("label", label)))
        .valueStream()
        .toList();
  }

  Optional<JsonNode> findByName(String name) {
    return api.find("/networks/" + UrlText.encode(name));
  }

  void create(JsonNode body) {
    if (body.path("EnableIPv6").asBoolean()) {
      HostIpv6.enableForwarding();
      if (HostIpv6.wasForwardingOff() && body.get("Labels") instanceof ObjectNode labels) {
        labels.put(TaskLabels.NETWORK_FORWARDING_OFF, "true"); // the host's prior setting
      }
    }
    body.at("/IPAM/Config").forEach(EngineNetworks::clearHostBits);
    api.post("/networks/create", QueryString.NONE, body);
  }

  /** Turns {@code 10.1.0.5/24}, which Swarm accepts but newer engines reject, into a subnet. */
  private static void clearHostBits(JsonNode pool) {
    for (String field : List.of("Subnet", "IPRange")) {
      String block = StrictAddresses.normalizeCidr(pool.path(field).asText());
      if (!block.isEmpty() && pool instanceof ObjectNode fields) {
        fields.put(
            field, IpBlock.text(IpBlock.firstAddress(block)) + block.substring(block.indexOf('/')));
      }
    }
  }

  boolean removeIfUnused(JsonNode network) {
    return !isNeeded(network) && remove(network);
  }

  /**
   * Whether a container still needs the network. Docker itself would remove a network whose
   * containers have been created but not started.
   */
  private boolean isNeeded(JsonNode network) {
    return !members(network).stream().allMatch(EngineNetworks::isEndedTask);
  }

  static boolean isEndedTask(JsonNode container) {
    return container.path("Labels").has(TaskLabels.TASK_ID)
        && ENDED_STATES.contains(container.path("State").asText());
  }

  private List<JsonNode> members(JsonNode network) {
    QueryString query = QueryString.of("all", 1).and("filters", filter("network", name(network)));
    return api.get("/containers/json", query).valueStream().toList();
  }

  /** Returns whether the network is gone; the engine refuses to remove one that is in use. */
  boolean remove(JsonNode network) {
    try {
      api.delete("/networks/" + network.path("Id").asText(), QueryString.NONE);
      return true;
    } catch (EngineException e) {
      if (e.isTemporary()) {
        throw e;
      }
      return e.kind() == Kind.NOT_FOUND;
    }
  }

  /** Connects a container, unless it is in the network already. */
  void connect(String network, String container, JsonNode endpoint) {
    ObjectNode body = EngineApi.JSON.createObjectNode().put("Container", container);
    body.set("EndpointConfig", endpoint);
    try {
      api.post("/networks/" + UrlText.encode(network) + "/connect", QueryString.NONE, body);
    } catch (EngineException e) {
      if (!e.message().contains("already exists in network")) {
        throw e;
      }
    }
  }

  /** Disconnects a container, unless it has gone or left the network. */
  void disconnect(String network, String container) {
    ObjectNode body = EngineApi.JSON.createObjectNode().put("Container", container);
    try {
      api.post("/networks/" + UrlText.encode(network) + "/disconnect", QueryString.NONE, body);
    } catch (EngineException e) {
      if (e.kind() != Kind.NOT_FOUND && !e.message().contains("is not connected")) {
        throw e;
      }
    }
  }

  /** Disconnects the containers that belong to no task, running or not; returns their IDs. */
  List<String> disconnectStandalone(JsonNode network) {
    List<String> standalone =
        members(network).stream()
            .filter(container -> !container.path("Labels").has(TaskLabels.TASK_ID))
            .map(container -> container.path("Id").asText())
            .toList();
    standalone.forEach(container -> disconnect(name(network), container));
    return standalone;
  }

  boolean hasRunningContainers(JsonNode network) {
    return findByName(network.path("Id").asText())
        .filter(inspected -> !inspected.path("Containers").isEmpty())
        .isPresent();
  }

  static String filter(String key, String value) {
    ObjectNode filter = EngineApi.JSON.createObjectNode();
    filter.putArray(key).add(value);
    return filter.toString();
  }
}
