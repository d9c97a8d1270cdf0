package io.skep.model.spec.node;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.json.DockerJson;
import java.util.Objects;

/**
 * A subnet that a node's host routes, or that a network of its engine has.
 *
 * @param subnet as CIDR, of either IP version
 * @param device through which the host reaches it; empty for a network of the engine
 * @param onLink whether the host itself has an address in it
 */
@DockerJson
public record HostRoute(
    String subnet,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String device,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean onLink) {
  /** Takes absent texts as empty. */
  public HostRoute {
    subnet = Objects.requireNonNullElse(subnet, "");
    device = Objects.requireNonNullElse(device, "");
  }

  /** The subnet of a network of the engine. */
  public static HostRoute inEngine(String subnet) {
    return new HostRoute(subnet, "", true);
  }

  /** Whether it belongs to a network of the engine. */
  public boolean ofEngine() {
    return device.isEmpty();
  }
}
