package io.skep.membership.hosts;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the address that each host advertises when {@code skep setup} adds it to a swarm.
 *
 * <p>The address of the SSH connection is known to work, and is the default. If it is public, a
 * private address is preferred, but only if probes show that the hosts reach each other there,
 * because hosts of different providers often have addresses from the same private range.
 *
 * @param subnet the subnet that the user has named; empty for none
 * @param ofManager the address of a manager of the swarm to join; empty for a new swarm
 */
public record AddressChoice(List<HostFacts> hosts, String subnet, Optional<IpAddress> ofManager) {
  /** Addresses that share this many leading bits are assumed to be in the same network. */
  private static final int SAME_NETWORK_BITS = 16;

  /** Returns the private addresses of a host that another host should try to reach. */
  public List<IpAddress> toProbe(HostFacts host) {
    boolean hasChoice =
        subnet.isEmpty()
            && ofManager.map(IpAddress::isPrivate).orElse(hosts.size() > 1)
            && hosts.stream().anyMatch(each -> usual(each).filter(IpAddress::isPrivate).isEmpty());
    return hasChoice ? host.addresses().stream().filter(IpAddress::isPrivate).toList() : List.of();
  }

  /** Returns the address that a host should advertise; empty if it has no suitable one. */
  public Optional<IpAddress> of(HostFacts host) {
    if (!subnet.isEmpty()) {
      return host.addresses().stream().filter(address -> address.isIn(subnet)).findFirst();
    }
    if (ofManager.isPresent()) {
      IpAddress manager = ofManager.get();
      return nearest(host.addresses(), manager)
          .filter(address -> address.commonBits(manager) >= SAME_NETWORK_BITS)
          .or(() -> nearest(reached(host), manager).filter(_ -> manager.isPrivate()))
          .or(() -> usual(host).filter(address -> address.isIpv6() == manager.isIpv6()))
          .or(() -> nearest(host.addresses(), manager));
    }
    return hosts.stream().noneMatch(each -> reached(each).isEmpty())
        ? nearest(reached(host), reached(hosts.getFirst()).getFirst())
        : usual(host);
  }

  private static List<IpAddress> reached(HostFacts host) {
    return host.all(HostFacts.REACHED_AT).stream().map(IpAddress::new).toList();
  }

  /** Prefers IPv4, because an SSH connection over IPv6 does not show that other hosts have IPv6. */
  private static Optional<IpAddress> usual(HostFacts host) {
    Optional<IpAddress> ofSsh = IpAddress.parse(host.get(HostFacts.SSH_ADDRESS));
    return ofSsh
        .filter(address -> !address.isIpv6())
        .or(
            () ->
                host.addresses().stream()
                    .filter(address -> !address.isIpv6())
                    .min(Comparator.comparing(IpAddress::isPrivate)))
        .or(() -> ofSsh)
        .or(() -> host.addresses().stream().findFirst());
  }

  private static Optional<IpAddress> nearest(List<IpAddress> addresses, IpAddress to) {
    return addresses.stream()
        .filter(address -> address.isIpv6() == to.isIpv6())
        .max(Comparator.comparingInt(address -> address.commonBits(to)));
  }
}
