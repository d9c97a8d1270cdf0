package io.skep.api.swarm;

import io.skep.api.http.ApiException;
import io.skep.model.input.AddressText;
import io.skep.node.AdvertiseAddress;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * An address from {@code --listen-addr} or {@code --advertise-addr}. The device is the network
 * interface that the host was resolved from; null if an IP address was given.
 */
record AddressOption(String host, int port, @Nullable String device) {
  static final int DEFAULT_PORT = 2377;
  private static final int MAX_PORT = 65_535;

  /** Parses {@code host}, {@code host:port} or {@code [v6]:port}; throws 400 if it is invalid. */
  static AddressOption parse(String text, int defaultPort, String errorMessage) {
    String plain = text.startsWith("tcp://") ? text.substring("tcp://".length()) : text;
    int colon = plain.lastIndexOf(':');
    boolean hasNoPort =
        colon < 0 || plain.endsWith("]") || (plain.indexOf(':') != colon && !plain.startsWith("["));
    String host = hasNoPort ? plain : plain.substring(0, colon);
    int port = hasNoPort ? defaultPort : parsePort(plain.substring(colon + 1), errorMessage);
    String inner =
        host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    return new AddressOption(inner, port, null);
  }

  private static int parsePort(String text, String errorMessage) {
    try {
      int port = Integer.parseInt(text);
      if (port > 0 && port <= MAX_PORT) {
        return port;
      }
    } catch (NumberFormatException notANumber) {
      throw new ApiException(400, errorMessage);
    }
    throw new ApiException(400, errorMessage);
  }

  /** Replaces the host, which may also be a network interface, with its IP address. */
  AddressOption resolve(String errorMessage) {
    String interfaceName = AdvertiseAddress.parseLiteral(host).isPresent() ? null : host;
    return AdvertiseAddress.ipOf(host)
        .map(address -> new AddressOption(address, port, interfaceName))
        .orElseThrow(() -> new ApiException(400, errorMessage));
  }

  boolean isWildcard() {
    return AddressText.parse(host).filter(InetAddress::isAnyLocalAddress).isPresent();
  }
}
