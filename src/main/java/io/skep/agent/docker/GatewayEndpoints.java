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
 * route to the outside, and disconnects them. Each endpoint carries {@link GatewayMasks}, dummy
 * links that hide gateway addresses from DNS. Callers hold the lock of {@link MadeNetworks}, except
 * for {@link #beforeStart}.
 */
final class GatewayEndpoints {
  /**
   * The engine mistakes a container with this name prefix for its own endpoint in {@code
   * docker_gwbridge} and disconnects it. Such a container uses the routing mesh's bridge instead.
   */
  private static final String ENGINES_OWN = "gateway_";

  /**
   * The interface name in a standalone container. With a name such as {@code eth1}, a restart could
   * fail after the container joins another network, which may get that name first.
   */
  private static final String PLAIN_DEVICE = GatewayNetwork.DEVICES + "0";

  private final EngineApi api;
  private final EngineNetworks networks;
  private final MadeNetworks made;
  private final GatewayMasks masks;

  GatewayEndpoints(EngineApi api, EngineNetworks networks, MadeNetworks made) {
    this.api = api;
    this.networks = networks;
    this.made = made;
    this.masks = new GatewayMasks(api);
  }

  /** Ensures that the gateway network for the named container exists; returns its name. */
  String ensureFor(String container) {
    if (container.startsWith(ENGINES_OWN)) {
      made.ensureMesh();
      return OverlayJson.MESH_NAME;
    }
    made.ensureGateway();
    return OverlayNames.GATEWAY_BRIDGE;
  }

  /** Builds a task's gateway endpoint. Engines before Docker 28 choose the interface name. */
  ObjectNode endpointOfTask(String name, String hostname, String device, int priority) {
    masks.expect(name, hostname);
    return endpoint(device, priority);
  }

  private ObjectNode endpoint(String device, int priority) {
    ObjectNode endpoint = EngineApi.JSON.createObjectNode();
    masks.put(endpoint);
    ObjectNode options = endpoint.putObject("DriverOpts").put(EndpointOptions.GATEWAY, "true");
    if (networks.isRecent()) {
      endpoint.put("GwPriority", priority);
      options.put("com.docker.network.endpoint.ifname", device);
    }
    return endpoint;
  }

  /** Connects or disconnects a container as needed; returns whether it is or was in an overlay. */
  boolean align(String container) {
    return api.find("/containers/" + UrlText.encode(container) + "/json")
        .map(this::align)
        .orElse(false);
  }

  private boolean align(JsonNode container) {
    String id = container.path("Id").asText();
    List<JsonNode> all = networks.all();
    List<WayOut> ways = new ArrayList<>();
    String gateway = "";
    boolean ours = container.at("/Config/Labels").has(TaskLabels.RESOLVER);
    for (Map.Entry<String, JsonNode> each :
        container.at("/NetworkSettings/Networks").properties()) {
      if (isOne(each.getValue())) {
        gateway = each.getKey();
      } else {
        int priority = each.getValue().path("GwPriority").asInt();
        Optional<JsonNode> network = among(all, each.getKey());
        network.ifPresent(it -> ways.add(new WayOut(OverlayJson.wayOut(it), priority)));
        network.map(EngineNetworks::swarmId).ifPresent(made::joined);
        ours |= network.filter(OverlayJson::isOverlay).isPresent();
      }
    }
    OptionalInt priority = WayOut.gatewayPriority(ways);
    // A task may need the gateway network for its published ports.
    boolean task = container.at("/Config/Labels").has(TaskLabels.TASK_ID);
    if (priority.isPresent() && gateway.isEmpty()) {
      masks.note(container);
      networks.connect(
          ensureFor(container.path("Name").asText().replaceFirst("^/", "")),
          id,
          endpoint(PLAIN_DEVICE, WayOut.behindOverlays(priority.getAsInt(), ways)));
    } else if (priority.isEmpty() && !gateway.isEmpty() && !task) {
      networks.disconnect(gateway, id);
    }
    return ours || !gateway.isEmpty();
  }

  static boolean isOne(JsonNode endpoint) {
    return endpoint.path("DriverOpts").has(EndpointOptions.GATEWAY);
  }

  /** Updates the masks of a stopped container's gateway endpoint, if it has one. */
  void beforeStart(String container, Supplier<List<String>> coming) {
    String path = "/containers/" + UrlText.encode(container) + "/json";
    if (api.find(path).filter(GatewayEndpoints::waitsWithOne).isPresent()) {
      made.alone(
          () ->
              api.find(path)
                  .filter(GatewayEndpoints::waitsWithOne)
                  .map(found -> renewMasks(found, coming.get())));
    }
  }

  private static boolean waitsWithOne(JsonNode container) {
    return !container.at("/State/Running").asBoolean()
        && container
            .at("/NetworkSettings/Networks")
            .valueStream()
            .anyMatch(GatewayEndpoints::isOne);
  }

  /** Recreates an endpoint with outdated masks, as links cannot be changed; true if it did. */
  private boolean renewMasks(JsonNode container, List<String> coming) {
    masks.note(container);
    masks.await(coming);
    String id = container.path("Id").asText();
    for (Map.Entry<String, JsonNode> each :
        container.at("/NetworkSettings/Networks").properties()) {
      if (isOne(each.getValue()) && masks.isOutdated(each.getValue())) {
        ObjectNode endpoint =
            each.getValue().<ObjectNode>deepCopy().retain("DriverOpts", "GwPriority");
        masks.put(endpoint);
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
    for (JsonNode network : networks.labelled(TaskLabels.NETWORK_ID)) {
      if (OverlayJson.isOverlay(network)) {
        containers.addAll(networks.disconnectPlain(network));
      }
    }
    containers.forEach(this::align);
  }

  /** Finds a network by name or ID prefix, as a created container may refer to it by either. */
  private static Optional<JsonNode> among(List<JsonNode> all, String key) {
    return all.stream()
        .filter(network -> EngineNetworks.name(network).equals(key))
        .findFirst()
        .or(() -> all.stream().filter(it -> it.path("Id").asText().startsWith(key)).findFirst());
  }
}
