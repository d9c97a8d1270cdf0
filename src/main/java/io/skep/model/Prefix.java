package io.skep.model;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An IPv4 or IPv6 subnet: {@code value} holds the leading {@code bits} of its addresses. */
public record Prefix(boolean ipv4, BigInteger value, int bits) {
  private static final Pattern CIDR = Pattern.compile("([0-9a-fA-F:.]{2,45})/([0-9]{1,3})");

  /** Parses a subnet in CIDR notation; empty for anything else. */
  public static Optional<Prefix> parse(@Nullable String text) {
    Matcher parts = CIDR.matcher(text == null ? "" : text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    try {
      byte[] address = InetAddress.ofLiteral(parts.group(1)).getAddress();
      int bits = Integer.parseInt(parts.group(2));
      int hostBits = address.length * Byte.SIZE - bits;
      BigInteger value = new BigInteger(1, address).shiftRight(hostBits);
      return hostBits < 0
          ? Optional.empty()
          : Optional.of(new Prefix(address.length == 4, value, bits));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  public boolean contains(Prefix other) {
    return ipv4 == other.ipv4
        && bits <= other.bits
        && value.equals(other.value.shiftRight(other.bits - bits));
  }

  public boolean overlaps(Prefix other) {
    return contains(other) || other.contains(this);
  }
}
