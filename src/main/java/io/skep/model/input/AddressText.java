package io.skep.model.input;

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
}
