package io.skep.model.address;

import io.skep.model.spec.IpBlock;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The node addresses on which a port is published, as a list of CIDR blocks. */
public record PublishScope(List<String> cidrs) {
  public static final String ALL_IPV4 = "0.0.0.0/0";
  public static final String ALL_IPV6 = "::/0";
  public static final PublishScope ANY = new PublishScope(List.of(ALL_IPV4, ALL_IPV6));
  public static final PublishScope NONE = new PublishScope(List.of());

  private static final Pattern BLOCK =
      Pattern.compile(
          "((?:(?:0|[1-9][0-9]{0,2})\\.){3}(?:0|[1-9][0-9]{0,2})|[0-9a-fA-F]{0,4}:[0-9a-fA-F:]{1,38})"
              + "(?:/([0-9]{1,3}))?");

  /** Sorts the blocks, and drops those that are within another. */
  public PublishScope {
    List<String> all = cidrs;
    cidrs =
        all.stream()
            .filter(block -> all.stream().noneMatch(other -> isWithin(block, other)))
            .distinct()
            .sorted()
            .toList();
  }

  /** Normalizes an address or subnet to a CIDR block; empty if the text is neither. */
  static Optional<String> parseCidr(String text) {
    var parts = BLOCK.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    try {
      InetAddress address = InetAddress.ofLiteral(parts.group(1));
      int maxBits = address.getAddress().length * Byte.SIZE;
      int defaultBits = address.isAnyLocalAddress() ? 0 : maxBits;
      int bits = parts.group(2) == null ? defaultBits : Integer.parseInt(parts.group(2));
      return bits > maxBits || text.contains(":") != (maxBits > Integer.SIZE)
          ? Optional.empty()
          : Optional.of(
              IpBlock.text(IpBlock.firstAddress(parts.group(1) + "/" + bits)) + "/" + bits);
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static boolean isWithin(String block, String other) {
    return prefixLength(other) < prefixLength(block)
        && contains(other, IpBlock.firstAddress(block));
  }

  private static int prefixLength(String block) {
    return Integer.parseInt(block.substring(block.indexOf('/') + 1));
  }

  private static boolean contains(String block, byte[] address) {
    byte[] first = IpBlock.firstAddress(block);
    return first.length == address.length
        && Arrays.equals(
            first, IpBlock.firstAddress(IpBlock.text(address) + "/" + prefixLength(block)));
  }

  public boolean contains(InetAddress address) {
    return cidrs.stream().anyMatch(block -> contains(block, address.getAddress()));
  }

  /** Returns the address of a /32 or /128 block; empty for a larger subnet. */
  public static Optional<String> singleAddress(String block) {
    return Optional.of(block.substring(0, block.indexOf('/')))
        .filter(address -> prefixLength(block) == (address.contains(":") ? 128 : 32));
  }

  @Override
  public String toString() {
    return cidrs.isEmpty()
        ? "no address"
        : cidrs.stream()
            .map(block -> singleAddress(block).orElse(block))
            .collect(Collectors.joining(", "));
  }
}
