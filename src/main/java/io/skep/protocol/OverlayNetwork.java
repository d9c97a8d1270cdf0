package io.skep.protocol;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.Immutable;
import io.skep.model.spec.NetworkSpec.IpamPool;
import java.util.List;
import java.util.Map;

/**
 * An overlay network, as a node needs it to take part.
 *
 * @param vxlan the VXLAN network identifier
 * @param pools its subnets, each with a gateway; all nodes use the same gateway addresses
 * @param internal whether its containers have no way out of the swarm through it
 * @param ingress whether it is the network of the routing mesh
 * @param options the driver options
 * @param hostMtu the smallest MTU of the hosts when it was created; 0 if that was before format 4
 */
public record OverlayNetwork(
    String id,
    String name,
    long vxlan,
    List<IpamPool> pools,
    boolean internal,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean ingress,
    Map<String, String> options,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) int hostMtu) {
  /** Copies the collections. */
  public OverlayNetwork {
    pools = List.copyOf(pools);
    options = Immutable.sortedOrEmpty(options);
  }

  /** A network from before format 4. */
  public OverlayNetwork(
      String id,
      String name,
      long vxlan,
      List<IpamPool> pools,
      boolean internal,
      boolean ingress,
      Map<String, String> options) {
    this(id, name, vxlan, pools, internal, ingress, options, 0);
  }

  /**
   * Whether its traffic between nodes is encrypted. The option needs no value. Unlike Docker, which
   * ignores any, this takes {@code false} at its word.
   */
  @JsonIgnore
  public boolean isEncrypted() {
    String value = options.get("encrypted");
    return value != null && !value.equalsIgnoreCase("false");
  }
}
