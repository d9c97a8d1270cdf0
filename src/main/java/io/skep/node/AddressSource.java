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
 * Where one of a node's addresses comes from, and so which address replaces it when the host loses
 * it. Pure.
 *
 * @param device the interface that was named, or that had the address; empty if not known
 * @param seen the address when the host last had it; empty if it never had, as behind NAT
 * @param others the other addresses that the interface had then
 */
public record AddressSource(Kind kind, String device, String seen, List<String> others) {
  /** How long an address must be missing before a new one of its interface replaces it. */
  static final Duration BRIEFLY = Duration.ofSeconds(2);

  /**
   * The same for any other address. Interfaces and their addresses come up one by one at boot, so
   * the first that is there need not be the right one.
   */
  static final Duration FOR_LONG = Duration.ofSeconds(30);

  /** An address that the operator has given. */
  public static final AddressSource FIXED = new AddressSource(Kind.FIXED, "", "", List.of());

  /** An address that the node has chosen. */
  public static final AddressSource DETECTED = new AddressSource(Kind.DETECTED, "", "", List.of());

  /** The names are stored. */
  public enum Kind {
    FIXED,
    INTERFACE,
    DETECTED
  }

  /** Copies the list. */
  public AddressSource {
    others = List.copyOf(others);
  }

  /**
   * The source of an address that the operator has given.
   *
   * @param device the interface by whose name it was given; null for an IP address
   */
  public static AddressSource given(@Nullable String device) {
    return device == null ? FIXED : new AddressSource(Kind.INTERFACE, device, "", List.of());
  }

  /** Records where the host has the address, if it has it. */
  AddressSource seenOn(InterfaceAddresses host, String address) {
    InetAddress own = InetAddress.ofLiteral(address);
    return host.deviceOf(own)
        .map(found -> kind == Kind.INTERFACE ? device : found)
        .map(
            name ->
                new AddressSource(
                    kind,
                    name,
                    address,
                    host.all().stream()
                        .filter(each -> each.device().equals(name) && !each.address().equals(own))
                        .map(each -> each.address().getHostAddress())
                        .sorted()
                        .toList()))
        .orElse(this);
  }

  /** Whether the host should have the address. One that was given may be that of a NAT router. */
  boolean expects(String address) {
    return kind != Kind.FIXED || seen.equals(address);
  }

  /**
   * The address to use instead of one that is missing; empty to go on waiting. It is of the same IP
   * version, because the other nodes may lack the other one.
   *
   * @param routed the address from which the host reaches its swarm now
   */
  Optional<String> replacement(
      String address,
      Duration missing,
      InterfaceAddresses host,
      Supplier<Optional<InetAddress>> routed) {
    if (kind == Kind.FIXED || missing.compareTo(BRIEFLY) < 0) {
      return Optional.empty();
    }
    byte[] old = InetAddress.ofLiteral(address).getAddress();
    boolean forLong = missing.compareTo(FOR_LONG) >= 0;
    return host.all().stream()
        .filter(each -> each.device().equals(device))
        .filter(each -> each.address().getAddress().length == old.length)
        .filter(each -> forLong || !others.contains(each.address().getHostAddress()))
        .min(
            Comparator.comparing(InterfaceAddresses.Entry::expires)
                .thenComparing(each -> others.contains(each.address().getHostAddress()))
                .thenComparingInt(each -> -Arrays.mismatch(old, each.address().getAddress())))
        .map(InterfaceAddresses.Entry::address)
        .or(() -> forLong && kind == Kind.DETECTED ? routed.get() : Optional.empty())
        .filter(found -> found.getAddress().length == old.length)
        .filter(found -> host.deviceOf(found).isPresent() && !found.isLoopbackAddress())
        .map(InetAddress::getHostAddress);
  }
}
