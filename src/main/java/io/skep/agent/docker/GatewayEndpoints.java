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
 * Connects containers of overlay networks to the gateway network, and disconnects them. Called
 * within {@link MadeNetworks#alone}, but for {@link #beforeStart}.
 */
final class GatewayEndpoints {
  /**
   * The engine takes a container whose name begins like this for an endpoint of its own in {@code
   * docker_gwbridge}, and removes it from there. It leaves through the mesh's bridge instead.
   */
  private static final String ENGINES_OWN = "gateway_";

  /**
   * The interface of a plain container. With a name such as {@code eth1}, it could fail to restart
   * once it has joined another network, to which the engine may give that name first.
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

  /** Makes sure that the gateway network for a container of this name exists; returns its name. */
  String ensureFor(String container) {
    if (container.startsWith(ENGINES_OWN)) {
      made.ensureMesh();
      return OverlayJson.MESH_NAME;
    }
    made.ensureGateway();
    return OverlayNames.GATEWAY_BRIDGE;
  }

  /**
   * The settings of a task's endpoint in the gateway network.
   *
   * @param device the name of its interface, where the engine lets clients choose it
   */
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

  /** See {@link io.skep.agent.engine.NetworkEngine#alignGateway}. */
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

  /** Whether an endpoint that the engine describes is one of these. */
  static boolean isOne(JsonNode endpoint) {
    return endpoint.path("DriverOpts").has(EndpointOptions.GATEWAY);
  }

  /** See {@link io.skep.agent.engine.NetworkEngine#beforeStart}. */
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

  /** The engine cannot change the links of an endpoint. Returns whether it was made anew. */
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

  /** Takes plain containers out of the networks of the swarm, and out of the gateway network. */
  void disconnectAll() {
    Set<String> containers = new TreeSet<>();
    for (JsonNode network : networks.labelled(TaskLabels.NETWORK_ID)) {
      if (OverlayJson.isOverlay(network)) {
        containers.addAll(networks.disconnectPlain(network));
      }
    }
    containers.forEach(this::align);
  }

  /** Until a container starts, it knows a network as its user wrote it, which may be by id. */
  private static Optional<JsonNode> among(List<JsonNode> all, String key) {
    return all.stream()
        .filter(network -> EngineNetworks.name(network).equals(key))
        .findFirst()
        .or(() -> all.stream().filter(it -> it.path("Id").asText().startsWith(key)).findFirst());
  }
}
