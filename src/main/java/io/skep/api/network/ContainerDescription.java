package io.skep.api.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.NodeResolver;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.engine.TaskLabels;
import io.skep.api.proxy.LocalNetworks.Backing;
import io.skep.model.EndpointOptions;
import io.skep.model.spec.validation.StrictFields;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Converts the Docker Engine's description of a container to what Docker Swarm would show: the ids
 * and names of swarm networks instead of their backing networks (those that implement them on this
 * engine), no gateway network, and the aliases and name servers that the user gave.
 */
final class ContainerDescription {
  private ContainerDescription() {}

  /**
   * Moves an endpoint's aliases into a driver option, so that the engine stores them but does not
   * resolve them: the engine knows only the containers of its own node.
   */
  static void stashAliases(ObjectNode endpoint, List<String> aliases) {
    endpoint.remove("Aliases");
    if (!aliases.isEmpty()) {
      String joined = EndpointOptions.joinAliases(aliases);
      endpoint.withObjectProperty("DriverOpts").put(EndpointOptions.ALIASES, joined);
    }
  }

  /** Returns the part of an endpoint that a client would send to create the endpoint again. */
  static ObjectNode settings(JsonNode endpoint) {
    ObjectNode settings = endpoint.deepCopy();
    settings.retain("IPAMConfig", "Links", "DriverOpts", "GwPriority");
    unstashAliases(settings);
    return settings;
  }

  /** Converts an inspected or listed container in place, given this node's backing networks. */
  static void convert(ObjectNode container, List<Backing> backingNetworks) {
    if (container.at("/NetworkSettings/Networks") instanceof ObjectNode endpoints) {
      for (Backing network : backingNetworks) {
        if (endpoints.get(network.name()) instanceof ObjectNode endpoint) {
          showEndpoint(endpoint, network);
          rename(container, endpoints, network);
          if (network.overlay()) {
            endpoints.remove(OverlayNames.GATEWAY_BRIDGE);
          }
        }
      }
    }
    showNameServers(container, backingNetworks);
  }

  private static void showEndpoint(ObjectNode endpoint, Backing network) {
    if (!endpoint.path("NetworkID").asText().isEmpty()) {
      endpoint.put("NetworkID", network.swarmId());
    }
    if (network.overlay()) {
      endpoint.put("Gateway", "").put("IPv6Gateway", "");
    }
    unstashAliases(endpoint);
  }

  private static void unstashAliases(ObjectNode endpoint) {
    if (endpoint.get("DriverOpts") instanceof ObjectNode options
        && options.has(EndpointOptions.ALIASES)) {
      List<String> aliases =
          EndpointOptions.splitAliases(options.remove(EndpointOptions.ALIASES).asText());
      if (options.isEmpty()) {
        endpoint.putNull("DriverOpts");
      }
      insert(endpoint, "Aliases", 0, aliases);
      if (!endpoint.path("DNSNames").isEmpty()) {
        insert(endpoint, "DNSNames", 1, aliases); // after the container's name
      }
    }
  }

  private static void insert(ObjectNode endpoint, String field, int index, List<String> aliases) {
    ArrayNode names = endpoint.withArrayProperty(field);
    for (String alias : aliases.reversed()) {
      if (names.valueStream().noneMatch(name -> name.asText().equals(alias))) {
        names.insert(index, alias);
      }
    }
  }

  /** Renames the endpoint to its swarm network, unless a local network's endpoint has that name. */
  private static void rename(ObjectNode container, ObjectNode endpoints, Backing network) {
    if (!endpoints.has(network.swarmName())) {
      endpoints.set(network.swarmName(), endpoints.remove(network.name()));
      if (container.get("HostConfig") instanceof ObjectNode host
          && host.path("NetworkMode").asText().equals(network.name())) {
        host.put("NetworkMode", network.swarmName());
      }
    }
  }

  /** If Skep has set its own DNS server in the container, shows the user's servers instead. */
  private static void showNameServers(ObjectNode container, List<Backing> backingNetworks) {
    JsonNode labels =
        container.has("Config") ? container.at("/Config/Labels") : container.path("Labels");
    List<String> dns = container.at("/HostConfig/Dns").valueStream().map(JsonNode::asText).toList();
    // the name servers that Skep 0.2.0 gave to containers of internal networks
    Set<String> legacyDnsAddresses =
        backingNetworks.stream()
            .flatMap(each -> each.legacyDnsAddresses().stream())
            .collect(Collectors.toSet());
    if (!NodeResolver.skepServerIn(labels, dns, legacyDnsAddresses).isEmpty()) {
      ObjectNode host = container.withObjectProperty("HostConfig");
      List<String> userServers = NodeResolver.userServers(labels);
      userServers.stream().map(StrictFields::displayedServer).forEach(host.putArray("Dns")::add);
      if (userServers.isEmpty() && labels.has(TaskLabels.TASK_ID)) {
        host.putNull("Dns");
      }
    }
    if (labels instanceof ObjectNode labelsObject) {
      labelsObject.remove(TaskLabels.DNS_SERVER);
    }
  }
}
