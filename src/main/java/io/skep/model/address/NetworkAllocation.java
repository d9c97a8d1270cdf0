package io.skep.model.address;

import io.skep.model.spec.NetworkSpec.IpamPool;
import java.util.List;

/**
 * What the swarm allocated to an overlay network when it was created.
 *
 * @param pools its subnets, each with a gateway
 * @param vxlans the VXLAN network identifier of each subnet; the first one carries the traffic
 */
public record NetworkAllocation(List<IpamPool> pools, List<Long> vxlans) {
  /** Copies the lists. */
  public NetworkAllocation {
    pools = List.copyOf(pools);
    vxlans = List.copyOf(vxlans);
  }
}
