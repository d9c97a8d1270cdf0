package io.skep.model.spec;

import io.skep.model.input.AddressText;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Validates and normalizes addresses to the strict notation of Go's {@code netip}. Docker clients
 * since version 29 fail on a whole list if one address differs. Java also accepts {@code 10.1},
 * {@code 010.0.0.1} and {@code [fd00::1]}, and older releases have stored such addresses.
 */
public final class StrictAddresses {
  private static final String OCTET = "(?:25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])";
  private static final String IPV4 = OCTET + "(?:\\." + OCTET + "){3}";
  private static final Pattern IPV4_ADDRESS = Pattern.compile(IPV4);
  private static final Pattern EMBEDDED_IPV4 = Pattern.compile("(?<=:)" + IPV4 + "\\z");
  private static final Pattern GROUP = Pattern.compile("[0-9a-fA-F]{1,4}");
  private static final Pattern CIDR = Pattern.compile("([^/]+)/(0|[1-9][0-9]{0,2})");
  private static final Pattern LAX_CIDR = Pattern.compile("([^/]+)/\\+?0*([0-9]{1,3})");
  private static final int GROUPS = 8;

  private StrictAddresses() {}

  /** Whether the text is an IPv4 or IPv6 address without a zone. */
  public static boolean isAddress(String text) {
    return IPV4_ADDRESS.matcher(text).matches() || isIpv6(text);
  }

  /** Like {@link #isAddress}, but allows an IPv6 zone, as in {@code fe80::1%eth0}. */
  public static boolean isScopedAddress(String text) {
    int zone = text.indexOf('%');
    return zone < 0 ? isAddress(text) : zone < text.length() - 1 && isIpv6(text.substring(0, zone));
  }

  private static boolean isIpv6(String text) {
    String[] halves = EMBEDDED_IPV4.matcher(text).replaceFirst("0:0").split("::", 3);
    List<String> groups =
        Stream.of(halves)
            .filter(half -> !half.isEmpty())
            .flatMap(half -> Stream.of(half.split(":", GROUPS + 1)))
            .toList();
    return groups.stream().allMatch(GROUP.asMatchPredicate())
        && (halves.length == 1
            ? groups.size() == GROUPS
            : halves.length == 2 && groups.size() < GROUPS);
  }

  public static boolean isCidr(String text) {
    Matcher parts = CIDR.matcher(text);
    return parts.matches()
        && isAddress(parts.group(1))
        && Integer.parseInt(parts.group(2)) <= (text.contains(":") ? 128 : 32);
  }

  /** Returns a stored address in strict notation; an empty string if it is not an address. */
  public static String normalizeAddress(String text) {
    return isAddress(text)
        ? text
        : AddressText.parse(text).map(address -> IpBlock.text(address.getAddress())).orElse("");
  }

  /** Returns a stored CIDR block in strict notation; an empty string if it is not one. */
  public static String normalizeCidr(String text) {
    Matcher parts = LAX_CIDR.matcher(text);
    String block = parts.matches() ? normalizeAddress(parts.group(1)) + "/" + parts.group(2) : "";
    return isCidr(block) ? block : "";
  }
}
