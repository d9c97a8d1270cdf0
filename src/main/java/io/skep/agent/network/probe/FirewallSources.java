package io.skep.agent.network.probe;

import io.skep.model.spec.IpBlock;
import io.skep.model.spec.Ipv4Block;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Picks client addresses for probes from the source ranges in firewall rules, because a published
 * port may be open only to those ranges.
 */
final class FirewallSources {
  private static final int MAX_CLIENTS = 6;
  private static final Pattern SOURCES =
      Pattern.compile("(?: -s|saddr(?: !=)?|elements =) (\\{[^}]*}|\\S+)");
  private static final Pattern ADDRESS =
      Pattern.compile("[0-9]+(?:\\.[0-9]+){3}|[0-9a-fA-F]*:[0-9a-fA-F:]+");
  private static final Pattern ONE_OR_TWO_ADDRESSES =
      Pattern.compile("[^/]*|[^:]*/3[12]|.*/12[78]");

  private FirewallSources() {}

  /**
   * Returns one address from each of the first few source ranges. Skips ranges that contain one of
   * the {@code gateways} (the host's IPv4 addresses in bridges), as they are meant for containers.
   */
  static List<String> sampleAddresses(
      List<Firewall> firewalls, boolean ipv6, List<String> gateways) {
    return firewalls.stream()
        .filter(Firewall::hasDropOrReject)
        .flatMap(firewall -> SOURCES.matcher(firewall.rules()).results())
        .flatMap(found -> Stream.of(found.group(1).split("[{},\\s-]+")))
        .filter(block -> block.contains(":") == ipv6)
        .filter(block -> gateways.stream().noneMatch(gateway -> contains(block, gateway)))
        .flatMap(block -> sampleAddress(block).stream())
        .distinct()
        .limit(MAX_CLIENTS)
        .toList();
  }

  private static boolean contains(String block, String address) {
    return Ipv4Block.parse(block)
        .filter(parsed -> parsed.contains(Ipv4Block.address(address).orElse(0L)))
        .isPresent();
  }

  private static Optional<String> sampleAddress(String block) {
    // In a larger range, skip the network and gateway addresses.
    int offset = ONE_OR_TWO_ADDRESSES.matcher(block).matches() ? 0 : 2;
    return canonicalAddress(HostDevices.withoutPrefix(block))
        .map(InetAddress::ofLiteral)
        .filter(first -> !first.isAnyLocalAddress() && !first.isLoopbackAddress())
        .filter(first -> !first.isLinkLocalAddress() && !first.isMulticastAddress())
        .map(first -> IpBlock.text(IpBlock.plus(first.getAddress(), offset)));
  }

  /** Returns an IP address in canonical form; empty if the text is not an address. */
  static Optional<String> canonicalAddress(String text) {
    try {
      return ADDRESS.matcher(text).matches()
          ? Optional.of(IpBlock.text(InetAddress.ofLiteral(text).getAddress()))
          : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
