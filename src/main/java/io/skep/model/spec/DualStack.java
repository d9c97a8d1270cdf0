package io.skep.model.spec;

import io.skep.model.spec.NetworkSpec.IpamPool;
import java.util.List;
import java.util.Objects;

/** Derives IPv6 addresses in overlay networks: each has the same offset as its IPv4 address. */
public final class DualStack {
  private DualStack() {}

  /** Returns the IPv6 address for an IPv4 address; empty if the network has no IPv6 subnet. */
  public static String ipv6(List<IpamPool> pools, String address) {
    if (pools.stream().noneMatch(pool -> String.valueOf(pool.subnet()).contains(":"))) {
      return "";
    }
    long number = Ipv4Block.address(address).orElseThrow();
    // The offset counts through the network's IPv4 subnets as if they were one range.
    long offset = 0;
    for (IpamPool pool : pools.stream().filter(IpamPool::hasIpv4Subnet).toList()) {
      Ipv4Block block = Ipv4Block.parse(pool.subnet()).orElseThrow();
      if (block.contains(number)) {
        offset += number - block.base();
        break;
      }
      offset += block.size();
    }
    long totalOffset = offset;
    return pools.stream()
        .filter(pool -> !pool.hasIpv4Subnet())
        .findFirst()
        .map(pool -> Objects.requireNonNull(pool.subnet()))
        .map(subnet -> IpBlock.text(IpBlock.plus(IpBlock.firstAddress(subnet), totalOffset)))
        .orElse("");
  }
}
