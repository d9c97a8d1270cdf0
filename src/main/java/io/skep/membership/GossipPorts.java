package io.skep.membership;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds a free port for the gossip of the Pekko cluster: the preferred one, or else any. */
final class GossipPorts {
  private static final Logger LOG = LoggerFactory.getLogger(GossipPorts.class);

  private GossipPorts() {}

  static GossipAddress findFree(GossipAddress preferred) {
    try {
      return probe(preferred);
    } catch (IOException e) {
      GossipAddress other = anyFreePort(preferred, e);
      LOG.warn("gossip: cannot listen on {} ({}); using {}", preferred, e.getMessage(), other);
      return other;
    }
  }

  private static GossipAddress anyFreePort(GossipAddress preferred, IOException cause) {
    try {
      return probe(preferred.withPort(0));
    } catch (IOException e) {
      e.addSuppressed(cause);
      throw new IllegalStateException("gossip: no port of " + preferred.host() + ": " + e, e);
    }
  }

  private static GossipAddress probe(GossipAddress address) throws IOException {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(address.host(), address.port()));
      return address.withPort(socket.getLocalPort());
    }
  }
}
