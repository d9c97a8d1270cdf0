package io.skep.state;

import io.skep.model.spec.Ipv4Block;
import io.skep.model.spec.NetworkSpec.IpamPool;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The subnets of an overlay network, with their allocated addresses.
 *
 * @param subnets the IPv4 subnets; those of IPv6, each with a gateway, are in {@code ipv6}
 * @param vxlans the VXLAN network identifiers as the API shows them, one for each subnet
 * @param hostMtu the smallest MTU of the hosts when the network was created; 0 if not recorded
 */
public record NetworkAddresses(
    List<Subnet> subnets, List<Long> vxlans, List<IpamPool> ipv6, int hostMtu) {
  public NetworkAddresses {
    subnets = List.copyOf(subnets);
    vxlans = List.copyOf(vxlans);
    ipv6 = List.copyOf(ipv6);
  }

  /** A newly allocated address, and the network with that address marked as used. */
  record Allocation(String address, NetworkAddresses updated) {}

  /** Returns the VXLAN network identifier that carries the traffic of all subnets. */
  public long vxlan() {
    return vxlans.getFirst();
  }

  public List<IpamPool> pools() {
    List<IpamPool> all = new ArrayList<>(subnets.stream().map(Subnet::pool).toList());
    all.addAll(ipv6);
    return all;
  }

  /** Allocates an address to replay an early release's event, which did not store the address. */
  Optional<Allocation> allocateLegacy() {
    for (int i = 0; i < subnets.size(); i++) {
      Subnet next = subnets.get(i).allocateLegacy();
      if (next != null) {
        return Optional.of(new Allocation(next.lastAllocatedCidr(), withSubnet(i, next)));
      }
    }
    return Optional.empty();
  }

  /** Returns a free, unreserved address as {@code a.b.c.d/n}, avoiding recently released ones. */
  Optional<String> nextFree(Predicate<String> reserved, Instant now) {
    return subnets.stream().flatMap(subnet -> subnet.nextFree(reserved, now).stream()).findFirst();
  }

  /** Returns an address with the prefix length of its subnet; empty if it is not free. */
  Optional<String> cidrIfFree(String ip) {
    return Ipv4Block.address(ip)
        .flatMap(
            number ->
                subnets.stream().flatMap(subnet -> subnet.cidrIfFree(number).stream()).findFirst());
  }

  NetworkAddresses withUsed(String cidr) {
    long address = parseAddress(cidr);
    for (int i = 0; i < subnets.size(); i++) {
      if (subnets.get(i).block().contains(address)) {
        return withSubnet(i, subnets.get(i).withUsed(address));
      }
    }
    return this;
  }

  private NetworkAddresses withSubnet(int position, Subnet next) {
    List<Subnet> all = new ArrayList<>(subnets);
    all.set(position, next);
    return new NetworkAddresses(all, vxlans, ipv6, hostMtu);
  }

  NetworkAddresses withReleased(String cidr, Instant now) {
    long address = parseAddress(cidr);
    return new NetworkAddresses(
        subnets.stream().map(subnet -> subnet.withReleased(address, now)).toList(),
        vxlans,
        ipv6,
        hostMtu);
  }

  private static long parseAddress(String cidr) {
    return Ipv4Block.address(cidr.split("/", 2)[0]).orElse(-1L);
  }

  boolean overlaps(Ipv4Block block) {
    return subnets.stream().anyMatch(subnet -> subnet.block().overlaps(block));
  }
}
