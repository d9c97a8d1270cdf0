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
 * does not shadow the host's routes. Callers hold the lock of {@link MadeNetworks}.
 */
final class BridgeSubnets {
  private static final Logger LOG = LoggerFactory.getLogger(BridgeSubnets.class);

  /** The last subnet of each of the node's bridges by name, to reuse if the network is pruned. */
  private final Map<String, String> earlier = new HashMap<>();

  private final EngineNetworks networks;
  private final Supplier<List<HostRoute>> reached;

  BridgeSubnets(EngineNetworks networks, Supplier<List<HostRoute>> reached) {
    this.networks = networks;
    this.reached = reached;
  }

  /** Records the subnet of the gateway network or the routing mesh network. */
  void note(JsonNode network) {
    earlier.put(EngineNetworks.name(network), network.at("/IPAM/Config/0/Subnet").asText());
  }

  /** Adds a subnet to a create request that would leave the choice to the engine; returns it. */
  ObjectNode chosenFor(ObjectNode body) {
    if (!body.path("Driver").asText().equals("bridge")
        || !body.path("EnableIPv4").asBoolean(true)
        || !Set.of("", "default").contains(body.at("/IPAM/Driver").asText())
        || !body.at("/IPAM/Config").isEmpty()) {
      return body;
    }
    List<HostRoute> used = new ArrayList<>(reached.get());
    networks.all().stream()
        .flatMap(each -> each.at("/IPAM/Config").valueStream())
        .forEach(pool -> used.add(HostRoute.inEngine(pool.path("Subnet").asText())));
    String before = earlier.getOrDefault(EngineNetworks.name(body), "");
    BridgeSubnet.choose(networks.pools(), used, before).ifPresent(choice -> put(choice, body));
    return body;
  }

  private static void put(Choice choice, ObjectNode body) {
    if (choice.hides()) {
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
