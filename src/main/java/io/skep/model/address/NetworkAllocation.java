package io.skep.model.address;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.spec.NetworkSpec.IpamPool;
import java.util.List;

/**
 * The subnets and VXLAN IDs that the swarm allocated to an overlay network at its creation.
 *
 * @param pools its subnets, each with a gateway
 * @param vxlans the VXLAN network identifier of each subnet; the first one carries the traffic
 * @param hostMtu the smallest MTU of the hosts at that time; 0 before storage format 4, in which
 *     case the network's MTU option gives the containers' MTU directly
 */
public record NetworkAllocation(
    List<IpamPool> pools,
    List<Long> vxlans,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) int hostMtu) {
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
