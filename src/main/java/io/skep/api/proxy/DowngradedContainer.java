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
 * A request to create a container, converted for an engine older than API 1.48.
 *
 * @param container the request, with at most one network
 * @param others the other networks, with the container's endpoint settings in each
 */
record DowngradedContainer(ObjectNode container, Map<String, JsonNode> others) {

  private static final ApiVersion SINCE_44 = new ApiVersion(1, 44);

  /** Converts {@code container} in place; throws 400 if the engine would ignore a part of it. */
  static DowngradedContainer of(ObjectNode container, ApiVersion engine) {
    refuseWhatIsLacking(container, engine);
    Map<String, JsonNode> others = new LinkedHashMap<>();
    if (engine.compareTo(SINCE_44) < 0
        && container.at("/NetworkingConfig/EndpointsConfig") instanceof ObjectNode endpoints
        && !endpoints.isEmpty()) {
      String first = first(container.at("/HostConfig/NetworkMode").asText(""), endpoints);
      String mac = endpoints.path(first).path("MacAddress").asText("");
      if (!mac.isEmpty()) {
        container.put("MacAddress", mac);
      }
      endpoints.properties().stream()
          .filter(endpoint -> !endpoint.getKey().equals(first))
          .forEach(endpoint -> others.put(endpoint.getKey(), endpoint.getValue()));
      others.keySet().forEach(endpoints::remove);
      others.forEach((network, endpoint) -> refuseMac(network, endpoint, engine));
    }
    return new DowngradedContainer(container, others);
  }

  /** Returns the network that {@code NetworkMode} selects, else the default one, else the first. */
  private static String first(String mode, ObjectNode endpoints) {
    if (endpoints.has(mode)) {
      return mode;
    }
    for (String named : new String[] {"default", "bridge"}) {
      if (endpoints.has(named)) {
        return named;
      }
    }
    return endpoints.fieldNames().next();
  }

  private static void refuseMac(String network, JsonNode endpoint, ApiVersion engine) {
    String mac = endpoint.path("MacAddress").asText("");
    String address = endpoint.at("/IPAMConfig/IPv4Address").asText("");
    // A MAC derived from the overlay IP address is allowed, because the node sets it anyway.
    boolean derived =
        Ipv4Block.address(address).isPresent() && mac.equals(OverlayNames.mac(address));
    if (!mac.isEmpty() && !derived) {
      throw lacking("a MAC address on a second network, " + network + ",", SINCE_44, engine);
    }
  }

  private static void refuseWhatIsLacking(ObjectNode container, ApiVersion engine) {
    if (container.at("/Healthcheck/StartInterval").asLong(0) > 0) {
      require("a health check's StartInterval", SINCE_44, engine);
    }
    for (JsonNode mount : container.at("/HostConfig/Mounts")) {
      if (mount.at("/BindOptions/ReadOnlyForceRecursive").asBoolean(false)) {
        require("BindOptions.ReadOnlyForceRecursive", SINCE_44, engine);
      }
      if (!mount.at("/VolumeOptions/Subpath").asText("").isEmpty()) {
        require("VolumeOptions.Subpath", new ApiVersion(1, 45), engine);
      }
    }
    for (JsonNode endpoint : container.at("/NetworkingConfig/EndpointsConfig")) {
      refusePriority(endpoint, engine);
    }
  }

  /** Throws if the endpoint has a gateway priority, which this engine would ignore. */
  static void refusePriority(JsonNode endpoint, ApiVersion engine) {
    if (endpoint.path("GwPriority").asLong(0) != 0) {
      require("GwPriority", new ApiVersion(1, 48), engine);
    }
  }

  private static void require(String what, ApiVersion since, ApiVersion engine) {
    if (engine.compareTo(since) < 0) {
      throw lacking(what, since, engine);
    }
  }

  static ApiException lacking(String what, ApiVersion since, ApiVersion engine) {
    return new ApiException(
        400,
        "%s requires API version %s, but the engine's API version is %s"
            .formatted(what, since, engine));
  }
}
