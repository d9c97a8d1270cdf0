package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.ContainerRequest;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.EngineOverlay;
import io.skep.agent.engine.NodeResolver;
import io.skep.model.OneOffNames;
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
  private static final String DEFAULT_MODE = "default";

  /** A network to join, with the container's {@code NetworkMode} and endpoint settings for it. */
  record Attachment(String name, String networkMode, ObjectNode endpoint) {}

  private final EngineNetworks networks;
  private final ManagedNetworks managedNetworks;
  private final GatewayEndpoints gateways;

  ContainerNetworking(
      EngineNetworks networks, ManagedNetworks managedNetworks, GatewayEndpoints gateways) {
    this.networks = networks;
    this.managedNetworks = managedNetworks;
    this.gateways = gateways;
  }

  /**
   * Finds or creates the networks, and adds the first one and the name servers to the create
   * request. Throws {@link EngineException} for a network that containers cannot join.
   */
  List<Attachment> prepare(ContainerRequest request, ObjectNode body) {
    String networkMode = request.options().get(ContainerOption.NETWORK);
    if (networkMode != null) {
      body.withObject("/HostConfig").put("NetworkMode", networkMode);
      return List.of();
    }
    // Create overlays first, so that the engine picks other subnets for its own bridges.
    List<EngineOverlay> overlays =
        request.overlays().stream().map(each -> managedNetworks.ensure(each.network())).toList();
    List<Attachment> attachments = new ArrayList<>();
    List<DefaultRoute> routes = new ArrayList<>();
    for (NetworkAttachment attachment : request.networks()) { // the engine's own, such as "host"
      JsonNode network = find(Objects.requireNonNullElse(attachment.target(), ""));
      String name = EngineNetworks.name(network);
      attachments.add(
          new Attachment(name, name, endpoint(attachment.aliases(), attachment.driverOpts())));
      routes.add(new DefaultRoute(OverlayJson.routeKind(network), 0));
    }
    for (LocalNetwork local :
        // named in a label
        LocalNetwork.parse(request.options().getOrDefault(ContainerOption.LOCAL_NETWORKS, ""))) {
      JsonNode network = find(local.name());
      String name = EngineNetworks.name(network);
      attachments.add(new Attachment(name, name, endpoint(local, request)));
      routes.add(new DefaultRoute(OverlayJson.routeKind(network), 0));
    }
    for (NodeNetwork each : request.nodeNetworks()) { // swarm networks with node-local scope
      routes.add(new DefaultRoute(OverlayJson.routeKind(managedNetworks.ensure(each)), 0));
      attachments.add(
          new Attachment(each.name(), DEFAULT_MODE, endpoint(each.aliases(), each.driverOpts())));
    }
    if (overlays.isEmpty()) {
      if (request.usesRoutingMesh()) {
        attachments.add(meshAttachment());
      }
    } else {
      // Make the container query Skep's DNS server on this node first.
      NodeResolver.addTo(body, overlays, request.usesRoutingMesh() || !attachments.isEmpty());
      for (int i = 0; i < overlays.size(); i++) {
        EngineOverlay overlay = overlays.get(i);
        ObjectNode endpoint = OverlayJson.endpoint(request.overlays().get(i));
        attachments.add(new Attachment(overlay.name(), DEFAULT_MODE, endpoint));
        routes.add(DefaultRoute.of(overlay));
      }
      // Join the gateway network for mesh ports, or if it provides the default route.
      if (request.usesRoutingMesh() || DefaultRoute.gatewayPriority(routes).isPresent()) {
        ObjectNode endpoint =
            gateways.endpointOfTask(
                request.name(),
                body.path("Hostname").asText(""),
                "eth" + attachments.size(),
                request.usesRoutingMesh() ? 1 : 0); // gateway priority
        attachments.add(
            new Attachment(gateways.ensureNetworkFor(request.name()), DEFAULT_MODE, endpoint));
      }
    }
    putFirstNetwork(attachments, body);
    return attachments;
  }

  private Attachment meshAttachment() {
    managedNetworks.ensureMeshNetwork();
    ObjectNode endpoint = EngineApi.JSON.createObjectNode();
    if (networks.isDocker28OrLater()) {
      endpoint.put("GwPriority", 1);
    }
    return new Attachment(OverlayJson.MESH_NETWORK, DEFAULT_MODE, endpoint);
  }

  private JsonNode find(String target) {
    JsonNode network =
        networks
            .findByName(target)
            .orElseThrow(() -> EngineException.refused("network " + target + " not found"));
    if ("swarm".equals(network.path("Scope").asText())) {
      throw EngineException.refused(
          "network " + EngineNetworks.name(network) + " belongs to the swarm of the engine itself");
    }
    return network;
  }

  /** A one-off ({@code skep run}) task does not get its service's aliases or address. */
  private static ObjectNode endpoint(LocalNetwork network, ContainerRequest request) {
    boolean oneOff = request.labels().containsKey(OneOffNames.LABEL);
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

  private static void putFirstNetwork(List<Attachment> attachments, ObjectNode body) {
    String mode = attachments.isEmpty() ? DEFAULT_MODE : attachments.getFirst().networkMode();
    body.withObject("/HostConfig").put("NetworkMode", mode);
    if (!attachments.isEmpty()
        && !(mode.equals(attachments.getFirst().name())
            && attachments.getFirst().endpoint().isEmpty())) {
      Attachment first = attachments.getFirst();
      body.withObject("/NetworkingConfig/EndpointsConfig").set(first.name(), first.endpoint());
    }
  }

  void connectRemaining(List<Attachment> attachments, String container) {
    attachments.stream()
        .skip(1)
        .forEach(it -> networks.connect(it.name(), container, it.endpoint()));
  }
}
