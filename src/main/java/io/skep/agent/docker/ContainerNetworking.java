package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.ContainerRequest;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.EngineOverlay;
import io.skep.agent.engine.NodeResolver;
import io.skep.model.OneOff;
import io.skep.model.spec.ContainerOption;
import io.skep.model.spec.LocalNetwork;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.NodeNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Attaches a new container to its networks. The first network is part of the create request; the
 * container is connected to the others afterwards, because engines before API 1.44 accept only one.
 * Overlays have no route to the outside, so their containers may also join the gateway network
 * ({@code docker_gwbridge}).
 */
final class ContainerNetworking {
  private static final String DEFAULT = "default";

  /** A network to join, with the container's {@code NetworkMode} and endpoint settings for it. */
  record Joined(String name, String mode, ObjectNode endpoint) {}

  private final EngineNetworks networks;
  private final MadeNetworks made;
  private final GatewayEndpoints gateways;

  ContainerNetworking(EngineNetworks networks, MadeNetworks made, GatewayEndpoints gateways) {
    this.networks = networks;
    this.made = made;
    this.gateways = gateways;
  }

  /**
   * Finds or creates the networks, and adds the first of them and the name servers to the body of
   * the create request. Throws {@link EngineException} (refused) for a network that a container
   * cannot join.
   */
  List<Joined> prepare(ContainerRequest request, ObjectNode body) {
    String own = request.options().get(ContainerOption.NETWORK);
    if (own != null) {
      body.withObject("/HostConfig").put("NetworkMode", own);
      return List.of();
    }
    // Create overlays first, so that the engine picks other subnets for its own bridges.
    List<EngineOverlay> overlays =
        request.overlays().stream().map(each -> made.ensure(each.network())).toList();
    List<Joined> joined = new ArrayList<>();
    List<WayOut> ways = new ArrayList<>();
    for (NetworkAttachment attachment : request.networks()) {
      JsonNode network = find(Objects.requireNonNullElse(attachment.target(), ""));
      String name = EngineNetworks.name(network);
      joined.add(new Joined(name, name, endpoint(attachment.aliases(), attachment.driverOpts())));
      ways.add(new WayOut(OverlayJson.wayOut(network), 0));
    }
    for (LocalNetwork local :
        LocalNetwork.parse(request.options().getOrDefault(ContainerOption.LOCAL_NETWORKS, ""))) {
      JsonNode network = find(local.name());
      String name = EngineNetworks.name(network);
      joined.add(new Joined(name, name, endpoint(local, request)));
      ways.add(new WayOut(OverlayJson.wayOut(network), 0));
    }
    for (NodeNetwork each : request.made()) {
      ways.add(new WayOut(OverlayJson.wayOut(made.ensure(each)), 0));
      joined.add(new Joined(each.name(), DEFAULT, endpoint(each.aliases(), each.driverOpts())));
    }
    if (overlays.isEmpty()) {
      if (request.mesh()) {
        joined.add(mesh());
      }
    } else {
      NodeResolver.put(body, overlays, request.mesh() || !joined.isEmpty());
      for (int i = 0; i < overlays.size(); i++) {
        EngineOverlay overlay = overlays.get(i);
        ObjectNode endpoint = OverlayJson.endpoint(request.overlays().get(i));
        joined.add(new Joined(overlay.name(), DEFAULT, endpoint));
        ways.add(WayOut.of(overlay));
      }
      if (request.mesh() || WayOut.gatewayPriority(ways).isPresent()) {
        ObjectNode endpoint =
            gateways.endpointOfTask(
                request.name(),
                body.path("Hostname").asText(""),
                "eth" + joined.size(),
                request.mesh() ? 1 : 0);
        joined.add(new Joined(gateways.ensureFor(request.name()), DEFAULT, endpoint));
      }
    }
    putFirst(joined, body);
    return joined;
  }

  private Joined mesh() {
    made.ensureMesh();
    ObjectNode endpoint = EngineApi.JSON.createObjectNode();
    if (networks.isRecent()) {
      endpoint.put("GwPriority", 1);
    }
    return new Joined(OverlayJson.MESH_NAME, DEFAULT, endpoint);
  }

  private JsonNode find(String target) {
    JsonNode network =
        networks
            .named(target)
            .orElseThrow(() -> EngineException.refused("network " + target + " not found"));
    if ("swarm".equals(network.path("Scope").asText())) {
      throw EngineException.refused(
          "network " + EngineNetworks.name(network) + " belongs to the swarm of the engine itself");
    }
    return network;
  }

  /** Builds an endpoint. A {@code skep run} task does not get its service's aliases or address. */
  private static ObjectNode endpoint(LocalNetwork network, ContainerRequest request) {
    boolean oneOff = request.labels().containsKey(OneOff.LABEL);
    ObjectNode endpoint = endpoint(oneOff ? null : network.aliases(), null);
    if (!oneOff && !network.address().isEmpty()) {
      endpoint.putObject("IPAMConfig").put("IPv4Address", network.address());
    }
    return endpoint;
  }

  private static ObjectNode endpoint(
      @Nullable List<String> aliases, @Nullable Map<String, String> driverOpts) {
    ObjectNode endpoint = EngineApi.JSON.createObjectNode();
    if (aliases != null && !aliases.isEmpty()) {
      ArrayNode names = endpoint.putArray("Aliases");
      aliases.forEach(names::add);
    }
    if (driverOpts != null && !driverOpts.isEmpty()) {
      driverOpts.forEach(endpoint.putObject("DriverOpts")::put);
    }
    return endpoint;
  }

  private static void putFirst(List<Joined> joined, ObjectNode body) {
    String mode = joined.isEmpty() ? DEFAULT : joined.getFirst().mode();
    body.withObject("/HostConfig").put("NetworkMode", mode);
    if (!joined.isEmpty()
        && !(mode.equals(joined.getFirst().name()) && joined.getFirst().endpoint().isEmpty())) {
      Joined first = joined.getFirst();
      body.withObject("/NetworkingConfig/EndpointsConfig").set(first.name(), first.endpoint());
    }
  }

  void connectRest(List<Joined> joined, String container) {
    joined.stream().skip(1).forEach(it -> networks.connect(it.name(), container, it.endpoint()));
  }
}
