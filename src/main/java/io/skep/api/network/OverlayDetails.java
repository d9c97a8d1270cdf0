package io.skep.api.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.Json;
import io.skep.dispatcher.NetworkFeed;
import io.skep.model.NetworkId;
import io.skep.model.spec.StrictAddresses;
import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.state.SwarmView;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** Describes the nodes and services in an overlay network, for {@code docker network inspect}. */
final class OverlayDetails {
  private final String network;
  private final NetworkUpdate topology;
  private final Map<String, Peer> nodes = new HashMap<>();

  OverlayDetails(SwarmView view, NetworkId network) {
    this.network = network.value();
    this.topology = NetworkFeed.fullState(view); // all overlays, nodes, services and tasks
    topology.nodes().forEach(node -> nodes.put(node.id(), node));
  }

  private List<TaskEndpoint> tasksInNetwork() {
    return topology.tasks().stream().filter(task -> task.addresses().containsKey(network)).toList();
  }

  /** The nodes that have containers in the network; for the routing mesh, all that are up. */
  ArrayNode peers() {
    Map<String, Peer> peersById = new TreeMap<>();
    if (topology.networks().stream()
        .anyMatch(each -> each.id().equals(network) && each.ingress())) {
      topology.nodes().stream()
          .filter(node -> !node.down())
          .forEach(node -> peersById.put(node.id(), node));
    }
    for (TaskEndpoint task : tasksInNetwork()) {
      Peer node = nodes.get(task.node());
      if (node != null) {
        peersById.put(node.id(), node);
      }
    }
    ArrayNode peers = Json.object().putArray("Peers");
    peersById
        .values()
        .forEach(
            node ->
                peers
                    .addObject()
                    .put("Name", node.id().substring(0, Math.min(12, node.id().length())))
                    .put("IP", StrictAddresses.normalizeAddress(node.address())));
    return peers;
  }

  /** The services by name. As in Docker, standalone containers form a service without a name. */
  ObjectNode services() {
    ObjectNode services = Json.object();
    ArrayNode standalone = tasksOf("");
    if (!standalone.isEmpty()) {
      ObjectNode json = services.putObject("").put("VIP", "");
      json.putArray("Ports");
      json.put("LocalLBIndex", 0).set("Tasks", standalone);
    }
    for (ServiceEndpoint service : topology.services()) {
      String vip = service.virtualIps().get(network);
      if (vip != null || service.aliases().containsKey(network)) {
        ObjectNode json = services.putObject(service.name()).put("VIP", vip == null ? "" : vip);
        ArrayNode ports = json.putArray("Ports");
        service
            .ports()
            .forEach(
                port ->
                    ports.add(
                        "Target: %d, Publish: %d"
                            .formatted(port.targetPort(), port.publishedPort())));
        json.put("LocalLBIndex", 0);
        json.set("Tasks", tasksOf(service.id()));
      }
    }
    return services;
  }

  private ArrayNode tasksOf(String service) {
    ArrayNode tasks = Json.object().putArray("Tasks");
    tasksInNetwork().stream()
        .filter(task -> task.service().equals(service) && task.ready())
        .forEach(task -> tasks.add(task(task)));
    return tasks;
  }

  private JsonNode task(TaskEndpoint task) {
    ObjectNode json = Json.object();
    json.put("Name", task.name());
    json.put("EndpointID", endpointId(task));
    json.put("EndpointIP", task.addresses().get(network));
    Peer node = nodes.get(task.node());
    json.putObject("Info").put("Host IP", node == null ? "" : node.address());
    return json;
  }

  /** Derives a stable placeholder id, because only the task's node knows the real endpoint id. */
  private String endpointId(TaskEndpoint task) {
    byte[] key = (task.id() + network).getBytes(StandardCharsets.UTF_8);
    String half = UUID.nameUUIDFromBytes(key).toString().replace("-", "");
    return half + half;
  }
}
