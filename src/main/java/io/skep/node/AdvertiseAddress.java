package io.skep.node;

import io.skep.model.input.AddressText;
import io.skep.node.InterfaceAddresses.Entry;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Chooses the address that a node advertises from its options. Errors have Docker's messages. */
public final class AdvertiseAddress {
  static final int DEFAULT_PORT = 2377;

  public static final class InvalidAddressException extends Exception {
    public InvalidAddressException(String message) {
      super(message);
    }
  }

  public record HostPort(String host, int port) {
    @Override
    public String toString() {
      return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
  }

  private AdvertiseAddress() {}

  public static HostPort parseListen(@Nullable String given) throws InvalidAddressException {
    if (given == null || given.isEmpty()) {
      throw new InvalidAddressException("invalid ListenAddr \"\": invalid empty address");
    }
    HostPort parsed = split(given, DEFAULT_PORT);
    return new HostPort(
        resolve(parsed.host())
            .orElseThrow(
                () ->
                    new InvalidAddressException(
                        "listen address must be an IP address or network interface (with optional"
                            + " port number)")),
        parsed.port());
  }

  /** Returns the given address, else a specific listen address, else the host's only address. */
  public static HostPort choose(
      @Nullable String given, @Nullable String defaultAddress, HostPort listen)
      throws InvalidAddressException {
    String requested = given == null || given.isEmpty() ? defaultAddress : given;
    if (requested != null && !requested.isEmpty()) {
      HostPort parsed = split(requested, listen.port());
      return new HostPort(
          resolve(parsed.host())
              .filter(address -> !isWildcard(address))
              .orElseThrow(
                  () ->
                      new InvalidAddressException(
                          "advertise address must be a non-zero IP address or network interface"
                              + " (with optional port number)")),
          parsed.port());
    }
    if (!isWildcard(listen.host())) {
      return listen;
    }
    return new HostPort(onlyAddress(), listen.port());
  }

  private static HostPort split(String text, int defaultPort) throws InvalidAddressException {
    if (text.startsWith("[") && text.contains("]")) {
      int end = text.indexOf(']');
      String rest = text.substring(end + 1);
      return new HostPort(
          text.substring(1, end), rest.startsWith(":") ? port(rest.substring(1)) : defaultPort);
    }
    int colon = text.lastIndexOf(':');
    if (colon < 0 || text.indexOf(':') != colon) {
      return new HostPort(text, defaultPort);
    }
    return new HostPort(text.substring(0, colon), port(text.substring(colon + 1)));
  }

  private static int port(String text) throws InvalidAddressException {
    try {
      int port = Integer.parseInt(text);
      if (port >= 0 && port < 1 << 16) {
        return port;
      }
    } catch (NumberFormatException notANumber) {
      throw new InvalidAddressException("invalid port: " + text + " (expected: 0 to 65535)");
    }
    throw new InvalidAddressException("invalid port: " + text + " (expected: 0 to 65535)");
  }

  /** Classifies a {@code host[:port]} option as an IP address, an interface name, or absent. */
  public static AddressSource sourceOf(@Nullable String given) throws InvalidAddressException {
    if (given == null || given.isEmpty()) {
      return AddressSource.DETECTED;
    }
    String host = split(given, DEFAULT_PORT).host();
    return AddressSource.ofInterfaceOrFixed(
        host.isEmpty() || parseLiteral(host).isPresent() ? null : host);
  }

  /** Parses an IP literal; empty for a name, and for an IPv6 address that needs a zone. */
  public static Optional<InetAddress> parseLiteral(String host) {
    return Optional.of(AddressText.withoutZone(host))
        .filter(plain -> !plain.contains("%"))
        .flatMap(AddressText::parse);
  }

  public static boolean isWildcard(String host) {
    return AddressText.parse(host).filter(InetAddress::isAnyLocalAddress).isPresent();
  }

  /** Resolves an IP literal or the name of an interface to an IP address. */
  public static Optional<String> ipOf(String host) {
    try {
      Optional<InetAddress> literal = parseLiteral(host);
      return (literal.isPresent() ? literal : InterfaceAddresses.read().ofInterface(host))
          .map(InetAddress::getHostAddress);
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  private static Optional<String> resolve(String host) {
    return host.isEmpty() ? Optional.of("0.0.0.0") : ipOf(host);
  }

  private static String onlyAddress() throws InvalidAddressException {
    try {
      List<Entry> usable = new ArrayList<>();
      for (Entry each : InterfaceAddresses.read().all()) {
        NetworkInterface device = NetworkInterface.getByName(each.device());
        if (device != null && device.isUp() && !device.isLoopback()) {
          usable.add(each);
        }
      }
      return selectOnlyAddress(usable);
    } catch (IOException e) {
      throw new InvalidAddressException("could not list the network interfaces: " + e.getMessage());
    }
  }

  /**
   * Returns the only IPv4 address or, if there is none, the only permanent IPv6 address. Docker's
   * client recognizes the errors by their first words, and adds the option to use.
   */
  static String selectOnlyAddress(List<Entry> usable) throws InvalidAddressException {
    List<Entry> candidates =
        usable.stream()
            .filter(it -> !it.isTemporary() && !it.device().startsWith("docker"))
            .toList();
    List<Entry> ipv4 =
        candidates.stream().filter(it -> it.address() instanceof Inet4Address).toList();
    List<Entry> found = ipv4.isEmpty() ? candidates : ipv4;
    if (found.isEmpty()) {
      throw new InvalidAddressException("could not find the system's IP address");
    }
    if (found.size() > 1) {
      throw new InvalidAddressException(
          found.stream()
              .map(each -> each.address().getHostAddress() + " on " + each.device())
              .collect(
                  Collectors.joining(
                      " and ",
                      "could not choose an IP address to advertise since this system has multiple"
                          + " addresses (",
                      ")")));
    }
    return found.getFirst().address().getHostAddress();
  }
}
