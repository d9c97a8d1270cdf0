package io.skep.model.input;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Optional;

/** Parses IP addresses without asking DNS. */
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
   * Returns the host to connect to: for the wildcard address, that is the loopback one. Java would
   * look up this machine's name instead, which may fail or lead elsewhere.
   */
  public static String toCall(String host) {
    return parse(host)
        .filter(InetAddress::isAnyLocalAddress)
        .map(any -> any instanceof Inet4Address ? "127.0.0.1" : "::1")
        .orElse(host);
  }

  /**
   * Returns a host without the zone of an IPv6 address, which means nothing on another machine. A
   * link-local address keeps it, as it cannot be used without.
   */
  public static String withoutZone(String host) {
    String plain = host.replaceFirst("%.*", "");
    return parse(plain).filter(it -> !it.isLinkLocalAddress()).isPresent() ? plain : host;
  }
}
