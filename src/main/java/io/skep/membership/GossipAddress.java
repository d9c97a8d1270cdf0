package io.skep.membership;

import org.apache.pekko.actor.Address;

/** Where a node listens for gossip: a name or unbracketed address, and a port (0 for any). */
public record GossipAddress(String host, int port) {
  private static final int MAX_PORT = 65_535;

  public GossipAddress {
    if (host.isEmpty() || port < 0 || port > MAX_PORT) {
      throw new IllegalArgumentException(
          "gossip address %s, port %d (expected: a host, 0..65535)".formatted(host, port));
    }
  }

  /** Parses {@code host:port}, or {@code [address]:port} for IPv6; throws for any other text. */
  public static GossipAddress parse(String text) {
    int colon = text.lastIndexOf(':');
    String host = colon < 0 ? "" : text.substring(0, colon);
    try {
      return new GossipAddress(
          host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host,
          Integer.parseInt(text.substring(colon + 1)));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(text + " (expected: host:port)", e);
    }
  }

  GossipAddress withPort(int other) {
    return new GossipAddress(host, other);
  }

  String uriHost() {
    return host.indexOf(':') < 0 ? host : "[" + host + "]";
  }

  Address toPekkoAddress(String systemName) {
    return Address.apply("pekko", systemName, uriHost(), port);
  }

  @Override
  public String toString() {
    return uriHost() + ":" + port;
  }
}
