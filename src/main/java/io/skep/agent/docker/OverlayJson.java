package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.engine.PacketSizes;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.spec.DualStack;
import io.skep.model.spec.NetworkMtu;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.protocol.OverlayAttachment;
import io.skep.protocol.OverlayNetwork;

/**
 * Builds the requests that create the engine's networks for the swarm: the routing mesh and gateway
 * bridges, and for each overlay a bridge to which the node later adds a VXLAN device.
 */
final class OverlayJson {
  /**
   * The name of the routing mesh's network. It must sort first, because engines before API 1.48
   * take a container's default route from the network whose name sorts first.
   */
  static final String MESH_NETWORK = "0-skep-mesh";

  private OverlayJson() {}

  /**
   * Builds an overlay's bridge, which has no address on the host and no route to the outside.
   * {@code supportsIsolatedIpv6} is whether the engine can also keep IPv6 addresses off the host.
   */
  static ObjectNode of(OverlayNetwork network, String engineName, boolean supportsIsolatedIpv6) {
    ObjectNode body = bridge(engineName, OverlayNames.bridgeDevice(network.vxlan()), network.id());
    body.put("Internal", true);
    ObjectNode labels = body.withObject("/Labels");
    labels.put(TaskLabels.NETWORK_INTERNAL, Boolean.toString(network.internal()));
    if (!engineName.equals(network.name())) {
      labels.put(TaskLabels.NETWORK_NAME, network.name());
    }
    boolean ipv6 = network.pools().stream().anyMatch(pool -> !pool.hasIpv4Subnet());
    ObjectNode options = body.withObject("/Options");
    // If the hosts' MTU changes later, the node corrects the MTU in each container.
    options.put(
        NetworkMtu.OPTION, "" + new PacketSizes(network.hostMtu(), false).containerMtu(network));
    options.put("com.docker.network.bridge.inhibit_ipv4", "true");
    if (ipv6 && supportsIsolatedIpv6) {
      options.put("com.docker.network.bridge.gateway_mode_ipv6", "isolated");
    }
    ArrayNode config = body.withObject("/IPAM").put("Driver", "default").putArray("Config");
    for (IpamPool pool : network.pools()) {
      String gateway = String.valueOf(pool.gateway());
      // The range contains only the gateway, so that the engine never assigns an address itself: it
      // does not know which addresses other nodes use.
      config
          .addObject()
          .put("Subnet", pool.subnet())
          .put("Gateway", gateway)
          .put("IPRange", gateway + (pool.hasIpv4Subnet() ? "/32" : "/128"));
    }
    return body.put("EnableIPv6", ipv6);
  }

  static boolean isOverlay(JsonNode network) {
    return !EngineNetworks.swarmId(network).isEmpty()
        && OverlayNames.isOverlayBridge(
            network.path("Options").path(OverlayNames.BRIDGE_NAME_OPTION).asText());
  }

  /** Whether an overlay has its gateway address on the host, as those from Skep 0.2.0 do. */
  static boolean hasGatewayOnHost(JsonNode overlay) {
    return !overlay.path("Labels").has(TaskLabels.NETWORK_INTERNAL);
  }

  /** Returns the kind of default route that an engine network gives its containers. */
  static DefaultRoute.Kind routeKind(JsonNode network) {
    if (network.path("Labels").path(TaskLabels.NETWORK_INTERNAL).asText().equals("false")) {
      return DefaultRoute.Kind.GATEWAY_NETWORK;
    }
    return network.path("Internal").asBoolean()
        ? DefaultRoute.Kind.NONE
        : DefaultRoute.Kind.OWN_GATEWAY;
  }

  static ObjectNode meshNetwork() {
    return natBridge(MESH_NETWORK, OverlayNames.MESH_BRIDGE, NetworkEngine.MESH_NETWORK_ID);
  }

  /** Builds the network through which containers of overlays reach the outside. */
  static ObjectNode gatewayNetwork() {
    return natBridge(
        OverlayNames.GATEWAY_BRIDGE, OverlayNames.GATEWAY_BRIDGE, NetworkEngine.GATEWAY);
  }

  /**
   * Builds a bridge with NAT. IPv6 is off, because the engine would turn on forwarding, which makes
   * the host drop the routes it learned from router advertisements.
   */
  private static ObjectNode natBridge(String name, String device, String id) {
    ObjectNode body = bridge(name, device, id).put("EnableIPv6", false);
    body.withObject("/Options")
        .put("com.docker.network.bridge.enable_icc", "false")
        .put("com.docker.network.bridge.enable_ip_masquerade", "true");
    return body;
  }

  private static ObjectNode bridge(String name, String device, String id) {
    ObjectNode body = EngineApi.JSON.createObjectNode();
    body.put("Name", name).put("Driver", "bridge").put("CheckDuplicate", true);
    body.putObject("Options").put(OverlayNames.BRIDGE_NAME_OPTION, device);
    body.putObject("Labels").put(TaskLabels.NETWORK_ID, id);
    return body;
  }

  /** Builds a container's endpoint settings, with the addresses that the swarm assigned. */
  static ObjectNode endpoint(OverlayAttachment attachment) {
    String address = OverlayNames.ip(attachment);
    ObjectNode endpoint = EngineApi.JSON.createObjectNode();
    ObjectNode ipam = endpoint.putObject("IPAMConfig").put("IPv4Address", address);
    String ipv6 = DualStack.ipv6(attachment.network().pools(), address);
    if (!ipv6.isEmpty()) {
      ipam.put("IPv6Address", ipv6);
    }
    return endpoint.put("MacAddress", OverlayNames.mac(address));
  }
}
