package io.skep.model.spec;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A block of IPv4 addresses: its first address as a number, and its prefix length (0 to 32). */
public record Ipv4Block(long base, int bits) {
  private static final int WIDTH = 32;
  private static final Pattern CIDR = Pattern.compile("([0-9.]{7,15})/([0-9]{1,2})");

  /** Parses {@code a.b.c.d/n}; empty for anything else. */
  public static Optional<Ipv4Block> parse(@Nullable String text) {
    Matcher parts = CIDR.matcher(text == null ? "" : text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    int bits = Integer.parseInt(parts.group(2));
    return bits > WIDTH
        ? Optional.empty()
        : address(parts.group(1)).map(number -> new Ipv4Block(number & mask(bits), bits));
  }

  /** Parses {@code a.b.c.d}; empty for anything else. */
  public static Optional<Long> address(@Nullable String text) {
    // Avoids a regular expression, because nodes parse all task addresses over and over.
    String octets = text == null ? "" : text + ".";
    long number = 0;
    int count = 0;
    int digits = 0;
    int octet = 0;
    for (int i = 0; i < octets.length(); i++) {
      char next = octets.charAt(i);
      if (next >= '0' && next <= '9' && digits < 3) {
        octet = octet * 10 + next - '0';
        digits++;
      } else if (next == '.' && digits > 0 && octet < 256) {
        number = number << 8 | octet;
        count++;
        digits = 0;
        octet = 0;
      } else {
        return Optional.empty();
      }
    }
    return count == 4 ? Optional.of(number) : Optional.empty();
  }

  public static String text(long address) {
    return (address >> 24 & 0xff)
        + "."
        + (address >> 16 & 0xff)
        + "."
        + (address >> 8 & 0xff)
        + "."
        + (address & 0xff);
  }

  private static long mask(int bits) {
    return bits == 0 ? 0 : 0xffff_ffffL << (WIDTH - bits) & 0xffff_ffffL;
  }

  public long size() {
    return 1L << (WIDTH - bits);
  }

  public long last() {
    return base + size() - 1;
  }

  public boolean contains(long address) {
    return address >= base && address <= last();
  }

  public boolean overlaps(Ipv4Block other) {
    return base <= other.last() && other.base <= last();
  }

  @Override
  public String toString() {
    return text(base) + "/" + bits;
  }
}
