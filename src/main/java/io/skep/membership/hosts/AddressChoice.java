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
 * @param managerAddress the address of a manager of the swarm to join; empty for a new swarm
 */
public record AddressChoice(
    List<HostFacts> hosts, String subnet, Optional<IpAddress> managerAddress) {
  /** Addresses that share this many leading bits are assumed to be in the same network. */
  private static final int SAME_NETWORK_BITS = 16;

  /** Returns the private addresses of a host that another host should try to reach. */
  public List<IpAddress> addressesToProbe(HostFacts host) {
    boolean needsProbe =
        subnet.isEmpty()
            && managerAddress.map(IpAddress::isPrivate).orElse(hosts.size() > 1)
            && hosts.stream()
                .anyMatch(each -> defaultAddress(each).filter(IpAddress::isPrivate).isEmpty());
    return needsProbe ? host.addresses().stream().filter(IpAddress::isPrivate).toList() : List.of();
  }

  /** Returns the address that a host should advertise; empty if it has no suitable one. */
  public Optional<IpAddress> addressOf(HostFacts host) {
    if (!subnet.isEmpty()) {
      return host.addresses().stream().filter(address -> address.isIn(subnet)).findFirst();
    }
    // To join, prefer an address in the manager's network, then one that a probe has reached.
    if (managerAddress.isPresent()) {
      IpAddress manager = managerAddress.get();
      return longestPrefixMatch(host.addresses(), manager)
          .filter(address -> address.commonPrefixLength(manager) >= SAME_NETWORK_BITS)
          .or(
              () ->
                  longestPrefixMatch(reachedAddresses(host), manager)
                      .filter(_ -> manager.isPrivate()))
          .or(() -> defaultAddress(host).filter(address -> address.isIpv6() == manager.isIpv6()))
          .or(() -> longestPrefixMatch(host.addresses(), manager));
    }
    return hosts.stream().noneMatch(each -> reachedAddresses(each).isEmpty())
        ? longestPrefixMatch(reachedAddresses(host), reachedAddresses(hosts.getFirst()).getFirst())
        : defaultAddress(host);
  }

  private static List<IpAddress> reachedAddresses(HostFacts host) {
    return host.all(HostFacts.REACHED_AT).stream().map(IpAddress::new).toList(); // by a probe
  }

  /** Prefers IPv4, because an SSH connection over IPv6 does not show that other hosts have IPv6. */
  private static Optional<IpAddress> defaultAddress(HostFacts host) {
    Optional<IpAddress> sshAddress = IpAddress.parse(host.get(HostFacts.SSH_ADDRESS));
    return sshAddress
        .filter(address -> !address.isIpv6())
        .or(
            () ->
                host.addresses().stream()
                    .filter(address -> !address.isIpv6())
                    .min(Comparator.comparing(IpAddress::isPrivate)))
        .or(() -> sshAddress)
        .or(() -> host.addresses().stream().findFirst());
  }

  private static Optional<IpAddress> longestPrefixMatch(List<IpAddress> addresses, IpAddress to) {
    return addresses.stream()
        .filter(address -> address.isIpv6() == to.isIpv6())
        .max(Comparator.comparingInt(address -> address.commonPrefixLength(to)));
  }
}
