package io.skep.membership;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds a free port for the gossip. */
final class GossipPorts {
  private static final Logger LOG = LoggerFactory.getLogger(GossipPorts.class);

  private GossipPorts() {}

  /** Returns the address if its port is free; otherwise warns and picks another port. */
  static GossipAddress free(GossipAddress wanted) {
    try {
      return bound(wanted);
    } catch (IOException e) {
      GossipAddress other = any(wanted, e);
      LOG.warn("gossip: cannot listen on {} ({}); using {}", wanted, e.getMessage(), other);
      return other;
    }
  }

  private static GossipAddress any(GossipAddress wanted, IOException why) {
    try {
      return bound(wanted.withPort(0));
    } catch (IOException e) {
      e.addSuppressed(why);
      throw new IllegalStateException("gossip: no port of " + wanted.host() + ": " + e, e);
    }
  }

  private static GossipAddress bound(GossipAddress address) throws IOException {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(address.host(), address.port()));
      return address.withPort(socket.getLocalPort());
    }
  }
}
