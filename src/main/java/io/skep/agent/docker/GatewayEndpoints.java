package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.EndpointOptions;
import io.skep.model.UrlText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Connects containers of overlay networks to the gateway network ({@code docker_gwbridge}), their
 * route to the outside, and disconnects them. Each endpoint carries masks: dummy {@code --link}
 * entries that hide gateway addresses from the DNS server of Docker Engine. Callers hold the lock
 * of {@link ManagedNetworks}, except for {@link #beforeStart}.
 */
final class GatewayEndpoints {
  /**
   * Docker Engine mistakes a container with this name prefix for its own endpoint in {@code
   * docker_gwbridge} and disconnects it. Such a container uses the routing mesh's bridge instead.
   */
  private static final String RESERVED_NAME_PREFIX = "gateway_";

  /**
   * The interface name in a standalone container. With a name such as {@code eth1}, a restart could
   * fail after the container joins another network, which may get that name first.
   */
  private static final String STANDALONE_INTERFACE = GatewayNetwork.INTERFACE_PREFIX + "0";

  private final EngineApi api;
  private final EngineNetworks networks;
  private final ManagedNetworks managedNetworks;
  private final GatewayMasks masks;

  GatewayEndpoints(EngineApi api, EngineNetworks networks, ManagedNetworks managedNetworks) {
    this.api = api;
    this.networks = networks;
    this.managedNetworks = managedNetworks;
    this.masks = new GatewayMasks(api);
  }

  /** Ensures that the gateway network for the named container exists; returns its name. */
  String ensureNetworkFor(String container) {
    if (container.startsWith(RESERVED_NAME_PREFIX)) {
      managedNetworks.ensureMeshNetwork();
      return OverlayJson.MESH_NETWORK;
    }
    managedNetworks.ensureGateway();
    return OverlayNames.GATEWAY_BRIDGE;
  }

  /** Builds a task's gateway endpoint. Engines before Docker 28 choose the interface name. */
  ObjectNode endpointOfTask(String name, String hostname, String interfaceName, int priority) {
    masks.recordTask(name, hostname);
    return endpoint(interfaceName, priority);
  }

  private ObjectNode endpoint(String interfaceName, int priority) {
    ObjectNode endpoint = EngineApi.JSON.createObjectNode();
    masks.addMasksTo(endpoint);
    ObjectNode options = endpoint.putObject("DriverOpts").put(EndpointOptions.GATEWAY, "true");
    if (networks.isDocker28OrLater()) {
      endpoint.put("GwPriority", priority);
      options.put("com.docker.network.endpoint.ifname", interfaceName);
    }
    return endpoint;
  }

  /** Connects or disconnects a container as needed; returns whether it is or was in an overlay. */
  boolean reconcile(String container) {
    return api.find("/containers/" + UrlText.encode(container) + "/json")
        .map(this::reconcile)
        .orElse(false);
  }

  private boolean reconcile(JsonNode container) {
    String id = container.path("Id").asText();
    List<JsonNode> all = networks.all();
    List<DefaultRoute> routes = new ArrayList<>();
    String gatewayName = "";
    boolean usesOverlay = container.at("/Config/Labels").has(TaskLabels.DNS_SERVER);
    for (Map.Entry<String, JsonNode> each :
        container.at("/NetworkSettings/Networks").properties()) {
      if (isGatewayEndpoint(each.getValue())) {
        gatewayName = each.getKey();
      } else {
        int priority = each.getValue().path("GwPriority").asInt();
        Optional<JsonNode> network = findNetwork(all, each.getKey());
        network.ifPresent(it -> routes.add(new DefaultRoute(OverlayJson.routeKind(it), priority)));
        network.map(EngineNetworks::swarmId).ifPresent(managedNetworks::endReservation);
        usesOverlay |= network.filter(OverlayJson::isOverlay).isPresent();
      }
    }
    OptionalInt priority = DefaultRoute.gatewayPriority(routes); // empty: no gateway is needed
    // A task may need the gateway network for its published ports.
    boolean isTask = container.at("/Config/Labels").has(TaskLabels.TASK_ID);
    if (priority.isPresent() && gatewayName.isEmpty()) {
      masks.recordContainer(container);
      networks.connect(
          ensureNetworkFor(container.path("Name").asText().replaceFirst("^/", "")),
          id,
          endpoint(
              STANDALONE_INTERFACE,
              DefaultRoute.lowerIfRoutesUnchanged(priority.getAsInt(), routes)));
    } else if (priority.isEmpty() && !gatewayName.isEmpty() && !isTask) {
      networks.disconnect(gatewayName, id);
    }
    return usesOverlay || !gatewayName.isEmpty();
  }

  static boolean isGatewayEndpoint(JsonNode endpoint) {
    return endpoint.path("DriverOpts").has(EndpointOptions.GATEWAY);
  }

  /** Updates a stopped container's masks, given the host names of all tasks of this node. */
  void beforeStart(String container, Supplier<List<String>> pendingHostnames) {
    String path = "/containers/" + UrlText.encode(container) + "/json";
    if (api.find(path).filter(GatewayEndpoints::isStoppedWithGateway).isPresent()) {
      managedNetworks.withLock(
          () ->
              api.find(path)
                  .filter(GatewayEndpoints::isStoppedWithGateway)
                  .map(found -> renewMasks(found, pendingHostnames.get())));
    }
  }

  private static boolean isStoppedWithGateway(JsonNode container) {
    return !container.at("/State/Running").asBoolean()
        && container
            .at("/NetworkSettings/Networks")
            .valueStream()
            .anyMatch(GatewayEndpoints::isGatewayEndpoint);
  }

  /** Recreates an endpoint with outdated masks, as links cannot be changed; true if it did. */
  private boolean renewMasks(JsonNode container, List<String> pendingHostnames) {
    masks.recordContainer(container);
    masks.setPendingHostnames(pendingHostnames);
    String id = container.path("Id").asText();
    for (Map.Entry<String, JsonNode> each :
        container.at("/NetworkSettings/Networks").properties()) {
      if (isGatewayEndpoint(each.getValue()) && masks.isOutdated(each.getValue())) {
        ObjectNode endpoint =
            each.getValue().<ObjectNode>deepCopy().retain("DriverOpts", "GwPriority");
        masks.addMasksTo(endpoint);
        networks.disconnect(each.getKey(), id);
        networks.connect(each.getKey(), id, endpoint);
        return true;
      }
    }
    return false;
  }

  /** Disconnects standalone containers from all overlays and from the gateway network. */
  void disconnectAll() {
    Set<String> containers = new TreeSet<>();
    for (JsonNode network : networks.withLabel(TaskLabels.NETWORK_ID)) {
      if (OverlayJson.isOverlay(network)) {
        containers.addAll(networks.disconnectStandalone(network));
      }
    }
    containers.forEach(this::reconcile);
  }

  /** Finds a network by name or ID prefix, as a created container may refer to it by either. */
  private static Optional<JsonNode> findNetwork(List<JsonNode> all, String nameOrId) {
    return all.stream()
        .filter(network -> EngineNetworks.name(network).equals(nameOrId))
        .findFirst()
        .or(
            () ->
                all.stream().filter(it -> it.path("Id").asText().startsWith(nameOrId)).findFirst());
  }
}
