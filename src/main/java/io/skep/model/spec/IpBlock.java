package io.skep.model.spec;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;

/** Address arithmetic for IPv4 and IPv6 CIDR blocks, such as {@code fd00::/64}. */
public final class IpBlock {
  private IpBlock() {}

  /** Returns a block's first address; throws {@link IllegalArgumentException} if invalid. */
  public static byte[] firstAddress(String cidr) {
    int slash = cidr.indexOf('/');
    byte[] address = InetAddress.ofLiteral(cidr.substring(0, slash)).getAddress();
    int hostBits = address.length * 8 - Integer.parseInt(cidr.substring(slash + 1));
    return bytes(
        new BigInteger(1, address).shiftRight(hostBits).shiftLeft(hostBits), address.length);
  }

  /** Whether two CIDR blocks have an address in common; false if either is invalid. */
  public static boolean overlap(String one, String other) {
    if (!one.contains("/") || !other.contains("/")) {
      return false;
    }
    try {
      byte[] first = firstAddress(one);
      byte[] second = firstAddress(other);
      int hostBits = first.length * Byte.SIZE - Math.min(prefixLength(one), prefixLength(other));
      return first.length == second.length
          && new BigInteger(1, first)
              .shiftRight(hostBits)
              .equals(new BigInteger(1, second).shiftRight(hostBits));
    } catch (IllegalArgumentException invalid) {
      return false;
    }
  }

  private static int prefixLength(String cidr) {
    return Integer.parseInt(cidr.substring(cidr.indexOf('/') + 1));
  }

  public static byte[] plus(byte[] address, long offset) {
    return bytes(new BigInteger(1, address).add(BigInteger.valueOf(offset)), address.length);
  }

  /** Formats an address; an IPv6 address is compressed, as in {@code fd00::5}. */
  public static String text(byte[] address) {
    try {
      String full = InetAddress.getByAddress(address).getHostAddress();
      return address.length == 4 ? full : compressed(full);
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException("address of " + address.length + " bytes", e);
    }
  }

  /** Replaces the first longest run of zero groups with {@code ::}. */
  private static String compressed(String full) {
    String text = full;
    for (int zeros = 8; zeros > 1; zeros--) {
      String run = ":" + "0:".repeat(zeros);
      int at = (":" + full + ":").indexOf(run);
      if (at >= 0) {
        String shortened = (":" + full + ":").replaceFirst(run, "::");
        text = shortened.substring(shortened.startsWith("::") ? 0 : 1);
        text = text.endsWith("::") ? text : text.substring(0, text.length() - 1);
        break;
      }
    }
    return text;
  }

  private static byte[] bytes(BigInteger number, int length) {
    byte[] all = new byte[length];
    byte[] significant = number.toByteArray();
    int copied = Math.min(length, significant.length);
    System.arraycopy(significant, significant.length - copied, all, length - copied, copied);
    return all;
  }
}
