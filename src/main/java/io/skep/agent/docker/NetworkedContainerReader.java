package io.skep.agent.docker;

import static io.skep.agent.engine.NetworkEngine.MESH_NETWORK_ID;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.NodeResolver;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.engine.TaskLabels;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Parses a container's addresses in the swarm's networks, and its DNS settings, from JSON. The
 * routing mesh reaches a container through the mesh network, or else through the gateway network.
 */
final class NetworkedContainerReader {
  private static final String NETWORKS = "/NetworkSettings/Networks";

  /** Maps a network's name on the engine to its ID in the swarm. */
  private final Map<String, String> swarmIds = new HashMap<>();

  private final Set<String> localInternalNetworks = new HashSet<>();
  private final Set<String> overlays = new HashSet<>();

  /** Gateway addresses at which containers in overlays from Skep 0.2.0 reach this node's DNS. */
  private final Set<String> legacyResolvers = new HashSet<>();

  private final boolean hostHasIpv6;

  NetworkedContainerReader(List<JsonNode> networks, boolean hostHasIpv6) {
    this.hostHasIpv6 = hostHasIpv6;
    for (JsonNode network : networks) {
      String id = EngineNetworks.swarmId(network);
      if (!id.isEmpty() && !id.equals(NetworkEngine.GATEWAY)) {
        swarmIds.put(EngineNetworks.name(network), id);
      } else if (network.path("Internal").asBoolean()) {
        localInternalNetworks.add(EngineNetworks.name(network));
      }
      if (OverlayJson.isOverlay(network)) {
        overlays.add(EngineNetworks.name(network));
      }
      legacyResolvers.addAll(NodeResolver.legacyAddresses(network));
    }
  }

  /**
   * The facts about a container that only an inspection shows. {@code gateway} names the network
   * that this node has connected for the container's default route; empty for none.
   */
  record Details(
      long pid, Map<String, String> links, List<String> dns, String hostname, String gateway) {
    static final Details GONE = new Details(0, Map.of(), List.of(), "", "");
  }

  static Details parseDetails(JsonNode json) {
    Map<String, String> links = new TreeMap<>();
    String gateway = "";
    for (Map.Entry<String, JsonNode> network : json.at(NETWORKS).properties()) {
      if (GatewayEndpoints.isGatewayEndpoint(network.getValue())) {
        gateway = network.getKey();
        continue; // Its links are dummies that hide names from Docker's DNS server.
      }
      for (JsonNode link : network.getValue().path("Links")) {
        // NAME, NAME:ALIAS, or /NAME:/CONTAINER/ALIAS
        String text = link.asText().replaceFirst("^/", "");
        for (String suffix : List.of("", "." + network.getKey())) {
          links.put(
              (text.replaceFirst(".*[:/]", "") + suffix).toLowerCase(Locale.ROOT),
              text.replaceFirst(":.*", "") + suffix);
        }
      }
    }
    return new Details(
        json.at("/State/Pid").asLong(),
        links,
        json.at("/HostConfig/Dns").valueStream().map(JsonNode::asText).toList(),
        json.at("/Config/Hostname").asText(),
        gateway);
  }

  /** Whether a listed container is in a swarm network, or was created for one by Skep. */
  boolean needsInspection(JsonNode json) {
    return isInSwarmNetwork(json)
        || json.path("Labels").has(TaskLabels.STANDALONE_KEY)
        || json.path("Labels").has(TaskLabels.DNS_SERVER);
  }

  private boolean isInSwarmNetwork(JsonNode json) {
    return json.at(NETWORKS)
        .propertyStream()
        .anyMatch(joined -> swarmIds.containsKey(joined.getKey()));
  }

  /**
   * Parses one element of {@code /containers/json}. Returns empty if the container has ended, or
   * neither is in a network of the swarm nor uses this node's DNS server.
   */
  Optional<NetworkedContainer> read(JsonNode json, Details details) {
    JsonNode labels = json.path("Labels");
    String resolver = NodeResolver.skepServerIn(labels, details.dns(), legacyResolvers);
    // A restarting container is listed without addresses, but may already have a new PID.
    boolean restarting = json.path("State").asText().equals("restarting");
    if (details.pid() == 0 || restarting || (resolver.isEmpty() && !isInSwarmNetwork(json))) {
      return Optional.empty();
    }
    Map<String, String> addresses = new TreeMap<>();
    Map<String, String> addresses6 = new TreeMap<>();
    Map<String, String> macs = new TreeMap<>();
    Set<String> allAddresses = new TreeSet<>();
    boolean inMesh = json.at(NETWORKS).has(OverlayJson.MESH_NETWORK);
    for (Map.Entry<String, JsonNode> joined : json.at(NETWORKS).properties()) {
      boolean isGateway = !inMesh && joined.getKey().equals(OverlayNames.GATEWAY_BRIDGE);
      String id = isGateway ? MESH_NETWORK_ID : swarmIds.get(joined.getKey());
      String address = joined.getValue().path("IPAddress").asText("");
      String address6 = joined.getValue().path("GlobalIPv6Address").asText("");
      if (MESH_NETWORK_ID.equals(id) && hostHasIpv6 && address6.isEmpty() && !address.isEmpty()) {
        String subnet = isGateway ? OverlayNames.GATEWAY_SUBNET6 : OverlayNames.MESH_SUBNET6;
        address6 = OverlayNames.meshAddress6(subnet, address);
      }
      if (!localInternalNetworks.contains(joined.getKey())) {
        Stream.of(address, address6).filter(each -> !each.isEmpty()).forEach(allAddresses::add);
      }
      if (id != null && !address.isEmpty()) {
        addresses.put(id, address);
        macs.put(address, joined.getValue().path("MacAddress").asText(""));
      }
      if (id != null && !address6.isEmpty()) {
        addresses6.put(id, address6);
      }
    }
    return Optional.of(
        new NetworkedContainer(
            json.path("Id").asText(),
            json.path("Names").path(0).asText().replaceFirst("^/", ""),
            ContainerReader.labels(json).getOrDefault(TaskLabels.TASK_ID, ""),
            details.pid(),
            addresses,
            addresses6,
            macs,
            allAddresses,
            labels.has(TaskLabels.TASK_ID) || labels.has(TaskLabels.STANDALONE_KEY),
            NodeResolver.userServers(labels),
            details.links(),
            resolver,
            details.gateway().isEmpty() ? List.of() : gatewayNames(json, details),
            details.gateway().isEmpty() ? List.of() : localNetworks(json, details)));
  }

  // The names by which Docker's DNS server knows the container in the gateway network.
  private static List<String> gatewayNames(JsonNode json, Details details) {
    NetworkEngine.ListedContainer container = ContainerReader.parseListed(json);
    return Stream.of(
            container.name(), container.id().replaceFirst("(.{12}).*", "$1"), details.hostname())
        .distinct()
        .flatMap(name -> Stream.of(name, name + "." + details.gateway()))
        .toList();
  }

  private List<String> localNetworks(JsonNode json, Details details) {
    return json.at(NETWORKS)
        .propertyStream()
        .map(Map.Entry::getKey)
        .filter(name -> !name.equals(details.gateway()) && !overlays.contains(name))
        .toList();
  }
}
