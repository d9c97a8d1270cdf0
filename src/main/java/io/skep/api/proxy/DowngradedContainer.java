package io.skep.api.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.OverlayNames;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiVersion;
import io.skep.model.spec.Ipv4Block;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A request to create a container, converted for a Docker Engine older than API 1.48. Before API
 * 1.44, {@code container} can have only one network, so the endpoint settings of the rest are in
 * {@code otherNetworks}, by network.
 */
record DowngradedContainer(ObjectNode container, Map<String, JsonNode> otherNetworks) {

  private static final ApiVersion API_1_44 = new ApiVersion(1, 44);

  /** Converts {@code container} in place; throws 400 if the engine would ignore a part of it. */
  static DowngradedContainer of(ObjectNode container, ApiVersion engineVersion) {
    rejectUnsupportedOptions(container, engineVersion);
    Map<String, JsonNode> otherNetworks = new LinkedHashMap<>();
    if (engineVersion.compareTo(API_1_44) < 0
        && container.at("/NetworkingConfig/EndpointsConfig") instanceof ObjectNode endpoints
        && !endpoints.isEmpty()) {
      String primary =
          primaryNetwork(container.at("/HostConfig/NetworkMode").asText(""), endpoints);
      String mac = endpoints.path(primary).path("MacAddress").asText("");
      if (!mac.isEmpty()) {
        container.put("MacAddress", mac);
      }
      endpoints.properties().stream()
          .filter(endpoint -> !endpoint.getKey().equals(primary))
          .forEach(endpoint -> otherNetworks.put(endpoint.getKey(), endpoint.getValue()));
      otherNetworks.keySet().forEach(endpoints::remove);
      otherNetworks.forEach(
          (network, endpoint) -> rejectCustomMac(network, endpoint, engineVersion));
    }
    return new DowngradedContainer(container, otherNetworks);
  }

  /** Returns the network that {@code NetworkMode} selects, else the default one, else the first. */
  private static String primaryNetwork(String mode, ObjectNode endpoints) {
    if (endpoints.has(mode)) {
      return mode;
    }
    for (String name : new String[] {"default", "bridge"}) {
      if (endpoints.has(name)) {
        return name;
      }
    }
    return endpoints.fieldNames().next();
  }

  private static void rejectCustomMac(String network, JsonNode endpoint, ApiVersion engineVersion) {
    String mac = endpoint.path("MacAddress").asText("");
    String address = endpoint.at("/IPAMConfig/IPv4Address").asText("");
    // The node's agent derives an overlay endpoint's MAC from its IP anyway, so allow that MAC.
    boolean derived =
        Ipv4Block.address(address).isPresent() && mac.equals(OverlayNames.mac(address));
    if (!mac.isEmpty() && !derived) {
      throw unsupported(
          "a MAC address on a second network, " + network + ",", API_1_44, engineVersion);
    }
  }

  private static void rejectUnsupportedOptions(ObjectNode container, ApiVersion engineVersion) {
    if (container.at("/Healthcheck/StartInterval").asLong(0) > 0) {
      requireVersion("a health check's StartInterval", API_1_44, engineVersion);
    }
    for (JsonNode mount : container.at("/HostConfig/Mounts")) {
      if (mount.at("/BindOptions/ReadOnlyForceRecursive").asBoolean(false)) {
        requireVersion("BindOptions.ReadOnlyForceRecursive", API_1_44, engineVersion);
      }
      if (!mount.at("/VolumeOptions/Subpath").asText("").isEmpty()) {
        requireVersion("VolumeOptions.Subpath", new ApiVersion(1, 45), engineVersion);
      }
    }
    for (JsonNode endpoint : container.at("/NetworkingConfig/EndpointsConfig")) {
      rejectGatewayPriority(endpoint, engineVersion);
    }
  }

  static void rejectGatewayPriority(JsonNode endpoint, ApiVersion engineVersion) {
    if (endpoint.path("GwPriority").asLong(0) != 0) {
      requireVersion("GwPriority", new ApiVersion(1, 48), engineVersion);
    }
  }

  private static void requireVersion(String feature, ApiVersion since, ApiVersion engineVersion) {
    if (engineVersion.compareTo(since) < 0) {
      throw unsupported(feature, since, engineVersion);
    }
  }

  static ApiException unsupported(String feature, ApiVersion since, ApiVersion engineVersion) {
    return new ApiException(
        400,
        "%s requires API version %s, but the engine's API version is %s"
            .formatted(feature, since, engineVersion));
  }
}
