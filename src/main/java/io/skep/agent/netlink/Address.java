package io.skep.agent.netlink;

import io.skep.model.spec.IpBlock;
import java.net.Inet6Address;
import java.net.InetAddress;

/** An IP address with a prefix length: the address of a device, or a subnet. */
public record Address(InetAddress ip, int prefixLength) {
  static final byte AF_INET = 2;
  static final byte AF_INET6 = 10;

  /** Parses CIDR notation, or a plain address as /32 or /128. */
  public static Address of(String text) {
    int slash = text.indexOf('/');
    InetAddress ip = InetAddress.ofLiteral(slash < 0 ? text : text.substring(0, slash));
    return new Address(
        ip,
        slash < 0
            ? ip.getAddress().length * Byte.SIZE
            : Integer.parseInt(text.substring(slash + 1)));
  }

  public static Address any(boolean ipv6) {
    return of(ipv6 ? "::/0" : "0.0.0.0/0");
  }

  /** Reads an address attribute, which the kernel omits for a /0 prefix. */
  static Address read(byte family, NetlinkAttributes attribute, byte prefixLength) {
    return attribute.isEmpty()
        ? any(family == AF_INET6)
        : new Address(attribute.address(), Byte.toUnsignedInt(prefixLength));
  }

  public boolean isIpv6() {
    return ip instanceof Inet6Address;
  }

  byte family() {
    return isIpv6() ? AF_INET6 : AF_INET;
  }

  static boolean isIpFamily(byte family) {
    return family == AF_INET || family == AF_INET6;
  }

  public String withoutPrefix() {
    return IpBlock.text(ip.getAddress());
  }

  @Override
  public String toString() {
    return withoutPrefix() + "/" + prefixLength;
  }
}
