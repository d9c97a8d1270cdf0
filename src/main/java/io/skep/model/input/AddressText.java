package io.skep.model.input;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Optional;

/** Parses IP addresses without a DNS lookup. */
public final class AddressText {
  private AddressText() {}

  /** Returns the IPv4 or IPv6 address; empty for a name or any other text. */
  public static Optional<InetAddress> parse(String text) {
    try {
      return Optional.of(InetAddress.ofLiteral(text));
    } catch (IllegalArgumentException notAnAddress) {
      return Optional.empty();
    }
  }

  /**
   * Returns the host to connect to, with a wildcard address replaced by loopback. Java would look
   * up this machine's name instead, which may fail or resolve to another address.
   */
  public static String connectableHost(String host) {
    return parse(host)
        .filter(InetAddress::isAnyLocalAddress)
        .map(any -> any instanceof Inet4Address ? "127.0.0.1" : "::1")
        .orElse(host);
  }

  /** Strips an IPv6 zone, which means nothing on other hosts, unless the address is link-local. */
  public static String withoutZone(String host) {
    String plain = host.replaceFirst("%.*", "");
    return parse(plain).filter(it -> !it.isLinkLocalAddress()).isPresent() ? plain : host;
  }
}
