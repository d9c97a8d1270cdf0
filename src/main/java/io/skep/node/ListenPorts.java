package io.skep.node;

import io.skep.model.NodePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.PrimitiveIterator;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft and gossip ports of a node, and the address that it binds them to. If the control port
 * is Docker's default (2377), these are the well-known ports. Nodes on the same address must have
 * different control ports, and then use spare ports. A spare port is also used if a well-known one
 * is taken. The chosen ports are stored.
 */
public record ListenPorts(String bindHost, int raft, int gossip) {
  private static final Logger LOG = LoggerFactory.getLogger(ListenPorts.class);

  public static ListenPorts choose(AdvertiseAddress.HostPort listen, String advertised)
      throws IOException {
    String host = bindHost(listen.host(), advertised);
    NodePorts preferred = new NodePorts(listen.port());
    PrimitiveIterator.OfInt sparePorts = preferred.fallbacks().iterator();
    return new ListenPorts(
        host,
        firstFreePort(host, preferred.raft(), sparePorts),
        firstFreePort(host, preferred.gossip(), sparePorts));
  }

  /** Returns the state of a new manager with a Raft port that is currently free. */
  public static SwarmState withFreeRaftPort(SwarmState state) throws IOException {
    IntStream sparePorts =
        new NodePorts(state.listenPort()).fallbacks().filter(port -> port != state.gossipPort());
    return state.withRaftPort(
        firstFreePort(state.bindHost(), state.raftPort(), sparePorts.iterator()));
  }

  /** Throws if another program uses the control port, on which only managers listen. */
  public static void requireFreeControlPort(SwarmState state) throws IOException {
    try {
      firstFreePort(state.bindHost(), state.listenPort(), IntStream.empty().iterator());
    } catch (IOException e) {
      throw new IOException(
          "This node stays a worker, as another program has its port %d. \"ss -ltnp\" shows it; end it, or demote the node."
              .formatted(state.listenPort()),
          e);
    }
  }

  /** Narrows a wildcard listen address to the advertised address, if this host has that address. */
  static String bindHost(String listenHost, String advertised) {
    try {
      boolean any = InetAddress.getByName(listenHost).isAnyLocalAddress();
      InetAddress own = InetAddress.getByName(advertised);
      return any && NetworkInterface.getByInetAddress(own) != null ? advertised : listenHost;
    } catch (SocketException | UnknownHostException unknown) {
      return listenHost;
    }
  }

  private static int firstFreePort(String host, int preferred, PrimitiveIterator.OfInt sparePorts)
      throws IOException {
    for (int port = preferred; ; port = sparePorts.nextInt()) {
      try (ServerSocket probe = new ServerSocket()) {
        probe.bind(new InetSocketAddress(host, port));
        if (port != preferred) {
          LOG.warn("port {} of {} is taken; using {} instead", preferred, host, port);
        }
        return port;
      } catch (IOException taken) {
        if (!sparePorts.hasNext()) {
          throw new IOException("cannot listen on " + host + ": " + taken.getMessage(), taken);
        }
      }
    }
  }
}
