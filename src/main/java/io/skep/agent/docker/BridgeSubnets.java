package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.routes.BridgeSubnet;
import io.skep.agent.routes.BridgeSubnet.Choice;
import io.skep.model.spec.node.HostRoute;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the subnet of a bridge network that this node creates without an explicit one, so that it
 * does not shadow the host's routes. Callers hold the lock of {@link ManagedNetworks}.
 */
final class BridgeSubnets {
  private static final Logger LOG = LoggerFactory.getLogger(BridgeSubnets.class);

  /** The last subnet of each of the node's bridges by name, to reuse if the network is pruned. */
  private final Map<String, String> previousSubnets = new HashMap<>();

  private final EngineNetworks networks;
  private final Supplier<List<HostRoute>> hostRoutes;

  BridgeSubnets(EngineNetworks networks, Supplier<List<HostRoute>> hostRoutes) {
    this.networks = networks;
    this.hostRoutes = hostRoutes;
  }

  /** Remembers the subnet of one of Skep's bridges: the gateway or the routing mesh network. */
  void recordSubnet(JsonNode network) {
    previousSubnets.put(EngineNetworks.name(network), network.at("/IPAM/Config/0/Subnet").asText());
  }

  /** Adds a subnet to a create request that leaves the choice to the engine; returns the body. */
  ObjectNode withSubnet(ObjectNode body) {
    if (!body.path("Driver").asText().equals("bridge")
        || !body.path("EnableIPv4").asBoolean(true)
        || !Set.of("", "default").contains(body.at("/IPAM/Driver").asText())
        || !body.at("/IPAM/Config").isEmpty()) {
      return body;
    }
    List<HostRoute> used = new ArrayList<>(hostRoutes.get());
    networks.all().stream()
        .flatMap(each -> each.at("/IPAM/Config").valueStream())
        .forEach(pool -> used.add(HostRoute.forEngineNetwork(pool.path("Subnet").asText())));
    String previousSubnet = previousSubnets.getOrDefault(EngineNetworks.name(body), "");
    BridgeSubnet.choose(networks.defaultAddressPools(), used, previousSubnet)
        .ifPresent(choice -> setSubnet(choice, body));
    return body;
  }

  private static void setSubnet(Choice choice, ObjectNode body) {
    if (choice.shadowsRoute()) {
      LOG.warn(
          "network {} gets {}, which this host also routes elsewhere: all of the engine's"
              + " default-address-pools are in use",
          EngineNetworks.name(body),
          choice.subnet());
    }
    ObjectNode pool =
        body.withObject("/IPAM").put("Driver", "default").putArray("Config").addObject();
    pool.put("Subnet", choice.subnet()).put("Gateway", choice.gateway());
  }
}
