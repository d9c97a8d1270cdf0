package io.skep.model.spec.node;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.json.DockerJson;
import java.util.Objects;

/**
 * A subnet in use on a node: a route of its host, or the subnet of a network in its Docker engine.
 *
 * @param subnet in CIDR notation, IPv4 or IPv6
 * @param device the route's network interface; empty for an engine network
 * @param onLink whether the host itself has an address in the subnet
 */
@DockerJson
public record HostRoute(
    String subnet,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String device,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean onLink) {
  public HostRoute {
    subnet = Objects.requireNonNullElse(subnet, "");
    device = Objects.requireNonNullElse(device, "");
  }

  public static HostRoute forEngineNetwork(String subnet) {
    return new HostRoute(subnet, "", true);
  }

  public boolean belongsToEngine() {
    return device.isEmpty();
  }
}
