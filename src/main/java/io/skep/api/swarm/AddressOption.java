package io.skep.api.swarm;

import io.skep.api.http.ApiException;
import io.skep.model.input.AddressText;
import io.skep.node.AdvertiseAddress;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * An address from {@code --listen-addr} or {@code --advertise-addr}.
 *
 * @param device the network interface that the host was resolved from; null if an IP was given
 */
record AddressOption(String host, int port, @Nullable String device) {
  static final int DEFAULT_PORT = 2377;
  private static final int LARGEST_PORT = 65_535;

  /** Parses {@code host}, {@code host:port} or {@code [v6]:port}; throws 400 if it is invalid. */
  static AddressOption parse(String text, int defaultPort, String refusal) {
    String plain = text.startsWith("tcp://") ? text.substring("tcp://".length()) : text;
    int colon = plain.lastIndexOf(':');
    boolean bare =
        colon < 0 || plain.endsWith("]") || (plain.indexOf(':') != colon && !plain.startsWith("["));
    String host = bare ? plain : plain.substring(0, colon);
    int port = bare ? defaultPort : port(plain.substring(colon + 1), refusal);
    String inner =
        host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    return new AddressOption(inner, port, null);
  }

  private static int port(String text, String refusal) {
    try {
      int port = Integer.parseInt(text);
      if (port > 0 && port <= LARGEST_PORT) {
        return port;
      }
    } catch (NumberFormatException notANumber) {
      throw new ApiException(400, refusal);
    }
    throw new ApiException(400, refusal);
  }

  /** Replaces the host, which may also be a network interface, with its IP address. */
  AddressOption resolved(String refusal) {
    String named = AdvertiseAddress.literal(host).isPresent() ? null : host;
    return AdvertiseAddress.ipOf(host)
        .map(address -> new AddressOption(address, port, named))
        .orElseThrow(() -> new ApiException(400, refusal));
  }

  boolean isAny() {
    return AddressText.parse(host).filter(InetAddress::isAnyLocalAddress).isPresent();
  }
}
