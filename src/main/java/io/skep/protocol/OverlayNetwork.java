package io.skep.protocol;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.Immutable;
import io.skep.model.spec.NetworkSpec.IpamPool;
import java.util.List;
import java.util.Map;

/**
 * What a node must know about an overlay network to take part in it.
 *
 * @param vxlan the VXLAN network identifier
 * @param pools the subnets, each with a gateway; all nodes use the same gateway addresses
 * @param internal whether containers cannot reach the outside through this network
 * @param ingress whether this is the network of the routing mesh
 * @param options the driver options
 * @param hostMtu the smallest MTU of the hosts when the network was created; 0 if not recorded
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
  public OverlayNetwork {
    pools = List.copyOf(pools);
    options = Immutable.sortedOrEmpty(options);
  }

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

  /** Whether traffic between nodes is encrypted. Unlike Docker, honors the value {@code false}. */
  @JsonIgnore
  public boolean isEncrypted() {
    String value = options.get("encrypted");
    return value != null && !value.equalsIgnoreCase("false");
  }
}
