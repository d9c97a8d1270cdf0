package io.skep.model.address;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.spec.NetworkSpec.IpamPool;
import java.util.List;

/**
 * What the swarm allocated to an overlay network when it was created.
 *
 * @param pools its subnets, each with a gateway
 * @param vxlans the VXLAN network identifier of each subnet; the first one carries the traffic
 * @param hostMtu the smallest MTU of the hosts at that time; 0 before format 4, when the option for
 *     the MTU was that of the containers
 */
public record NetworkAllocation(
    List<IpamPool> pools,
    List<Long> vxlans,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) int hostMtu) {
  /** Copies the lists. */
  public NetworkAllocation {
    pools = List.copyOf(pools);
    vxlans = List.copyOf(vxlans);
  }

  public NetworkAllocation(List<IpamPool> pools, List<Long> vxlans) {
    this(pools, vxlans, 0);
  }

  public NetworkAllocation withHostMtu(int mtu) {
    return new NetworkAllocation(pools, vxlans, mtu);
  }
}
