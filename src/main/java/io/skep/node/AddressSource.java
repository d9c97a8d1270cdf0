package io.skep.node;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How one of a node's addresses was chosen, which decides its replacement if the host loses it.
 *
 * @param device the interface that was named, or that had the address; empty if not known
 * @param seen the address when the host last had it; empty if it never had, as behind NAT
 * @param others the other addresses that the interface had at that time
 */
public record AddressSource(Kind kind, String device, String seen, List<String> others) {
  /** How long an address must be missing before a new one of its interface replaces it. */
  static final Duration SHORT_REPLACE_DELAY = Duration.ofSeconds(2);

  /**
   * The delay before any other address may replace it. Interfaces and their addresses come up one
   * by one at boot, so the first to appear need not be the right one.
   */
  static final Duration LONG_REPLACE_DELAY = Duration.ofSeconds(30);

  /** An IP address that the operator has given; it is never replaced. */
  public static final AddressSource FIXED = new AddressSource(Kind.FIXED, "", "", List.of());

  public static final AddressSource DETECTED = new AddressSource(Kind.DETECTED, "", "", List.of());

  /** Given as an IP address, given as an interface name, or detected. Stored by name. */
  public enum Kind {
    FIXED,
    INTERFACE,
    DETECTED
  }

  public AddressSource {
    others = List.copyOf(others);
  }

  /** The source of an address given by this interface name, or, if null, as an IP address. */
  public static AddressSource ofInterfaceOrFixed(@Nullable String device) {
    return device == null ? FIXED : new AddressSource(Kind.INTERFACE, device, "", List.of());
  }

  /** Returns a copy that records the address's current interface, if the host has the address. */
  AddressSource seenOn(InterfaceAddresses host, String address) {
    InetAddress parsed = InetAddress.ofLiteral(address);
    return host.deviceOf(parsed)
        .map(found -> kind == Kind.INTERFACE ? device : found)
        .map(
            name ->
                new AddressSource(
                    kind,
                    name,
                    address,
                    host.all().stream()
                        .filter(
                            each -> each.device().equals(name) && !each.address().equals(parsed))
                        .map(each -> each.address().getHostAddress())
                        .sorted()
                        .toList()))
        .orElse(this);
  }

  /** Whether the host should have the address. A fixed one it never had may be a NAT router's. */
  boolean expects(String address) {
    return kind != Kind.FIXED || seen.equals(address);
  }

  /**
   * Returns the address to use instead of a missing one; empty to keep waiting. Prefers a
   * permanent, new address of the same interface with the longest common prefix. The IP version
   * stays the same, because the other nodes may not support the other version. {@code routed}
   * supplies the local address from which the host currently reaches its swarm.
   */
  Optional<String> replacement(
      String address,
      Duration missingFor,
      InterfaceAddresses host,
      Supplier<Optional<InetAddress>> routed) {
    if (kind == Kind.FIXED || missingFor.compareTo(SHORT_REPLACE_DELAY) < 0) {
      return Optional.empty();
    }
    byte[] old = InetAddress.ofLiteral(address).getAddress();
    boolean isLongMissing = missingFor.compareTo(LONG_REPLACE_DELAY) >= 0;
    return host.all().stream()
        .filter(each -> each.device().equals(device))
        .filter(each -> each.address().getAddress().length == old.length)
        .filter(each -> isLongMissing || !others.contains(each.address().getHostAddress()))
        .min(
            Comparator.comparing(InterfaceAddresses.Entry::isTemporary)
                .thenComparing(each -> others.contains(each.address().getHostAddress()))
                .thenComparingInt(each -> -Arrays.mismatch(old, each.address().getAddress())))
        .map(InterfaceAddresses.Entry::address)
        .or(() -> isLongMissing && kind == Kind.DETECTED ? routed.get() : Optional.empty())
        .filter(found -> found.getAddress().length == old.length)
        .filter(found -> host.deviceOf(found).isPresent() && !found.isLoopbackAddress())
        .map(InetAddress::getHostAddress);
  }
}
