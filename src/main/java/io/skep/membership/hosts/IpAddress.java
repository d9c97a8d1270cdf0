package io.skep.membership.hosts;

import io.skep.model.spec.IpBlock;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/** An IPv4 or IPv6 address of a host. */
public record IpAddress(String text) {
  /** RFC 1918, the shared space of RFC 6598 that VPNs use, and unique local IPv6 addresses. */
  private static final List<String> PRIVATE_RANGES =
      List.of("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "fc00::/7");

  /** Parses an IP literal; empty for other text and for loopback, link-local or wildcard ones. */
  public static Optional<IpAddress> parse(String text) {
    try {
      InetAddress address = InetAddress.ofLiteral(text);
      return address.isLoopbackAddress()
              || address.isLinkLocalAddress()
              || address.isAnyLocalAddress()
          ? Optional.empty()
          : Optional.of(new IpAddress(IpBlock.text(address.getAddress())));
    } catch (IllegalArgumentException notAnAddress) {
      return Optional.empty();
    }
  }

  public static boolean isSubnet(String cidr) {
    String[] parts = cidr.split("/", -1);
    return parts.length == 2
        && parts[0].matches("(\\d+\\.){3}\\d+|.*:.*")
        && parts[1].matches("\\d{1,3}")
        && parse(parts[0]).filter(it -> Integer.parseInt(parts[1]) <= it.bitLength()).isPresent();
  }

  private int bitLength() {
    return isIpv6() ? 128 : 32;
  }

  public boolean isIpv6() {
    return text.contains(":");
  }

  public boolean isPrivate() {
    return PRIVATE_RANGES.stream().anyMatch(this::isIn);
  }

  /** Whether this address is in a subnet, which must be valid. */
  public boolean isIn(String cidr) {
    String[] parts = cidr.split("/", -1);
    return commonPrefixLength(new IpAddress(parts[0])) >= Integer.parseInt(parts[1]);
  }

  /** In bits; -1 if the address families differ. */
  public int commonPrefixLength(IpAddress other) {
    return isIpv6() == other.isIpv6() ? bitLength() - number().xor(other.number()).bitLength() : -1;
  }

  private BigInteger number() {
    return new BigInteger(1, InetAddress.ofLiteral(text).getAddress());
  }

  public String withPort(int port) {
    return (isIpv6() ? "[" + text + "]" : text) + ":" + port;
  }

  @Override
  public String toString() {
    return text;
  }
}
