package io.skep.automation.registry;

import io.skep.model.input.AddressText;
import java.math.BigInteger;
import java.net.InetAddress;

/** Matches hosts against IPv4 and IPv6 addresses and subnets, without DNS lookups. */
final class Hosts {
  private Hosts() {}

  static boolean isLoopback(String host) {
    return host.equalsIgnoreCase("localhost")
        || AddressText.parse(host).filter(InetAddress::isLoopbackAddress).isPresent();
  }

  /** Whether {@code range} is this address, or a subnet in CIDR notation that contains it. */
  static boolean isInRange(InetAddress address, String range) {
    String[] parts = range.split("/", 2);
    byte[] bytes = address.getAddress();
    byte[] start = AddressText.parse(parts[0]).map(InetAddress::getAddress).orElse(new byte[0]);
    if (start.length != bytes.length || (parts.length == 2 && !parts[1].matches("\\d{1,3}"))) {
      return false;
    }
    int hostBits = parts.length == 1 ? 0 : bytes.length * Byte.SIZE - Integer.parseInt(parts[1]);
    return new BigInteger(1, bytes).xor(new BigInteger(1, start)).bitLength() <= hostBits;
  }
}
