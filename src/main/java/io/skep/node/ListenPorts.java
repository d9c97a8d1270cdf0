package io.skep.node;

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
 * The ports that a node listens on in addition to its control port.
 *
 * <p>With Docker's default control port these are the well-known ports. Nodes on the same address
 * must have different control ports, and then use spare ports. A spare port is also used if a
 * well-known one is taken. The chosen ports are stored.
 *
 * @param bindHost the address to listen on
 */
public record ListenPorts(String bindHost, int raft, int gossip) {
  static final int RAFT = 2378;
  static final int GOSSIP = 7946;

  /** Linux gives the ports below this one to any socket that asks for none in particular. */
  private static final int FIRST_SPARE = 61_000;

  private static final int SPARES = 65_536 - FIRST_SPARE;
  private static final Logger LOG = LoggerFactory.getLogger(ListenPorts.class);

  /** Chooses free ports. */
  public static ListenPorts choose(AdvertiseAddress.HostPort listen, String advertised)
      throws IOException {
    String host = bindHost(listen.host(), advertised);
    boolean usual = listen.port() == AdvertiseAddress.DEFAULT_PORT;
    PrimitiveIterator.OfInt spare = spare(listen.port()).iterator();
    int raft = free(host, usual ? RAFT : spare.nextInt(), spare);
    return new ListenPorts(host, raft, free(host, usual ? GOSSIP : spare.nextInt(), spare));
  }

  /**
   * The spare ports of a node, in the order in which it tries them. Nothing holds a port while the
   * node is stopped, or the Raft port of a worker. So each control port has its own first two.
   */
  static IntStream spare(int control) {
    return IntStream.range(0, SPARES)
        .map(step -> FIRST_SPARE + (2 * control + step) % SPARES)
        .filter(port -> port != control);
  }

  /**
   * The advertised address, if the node is to listen on all addresses and this host has it;
   * otherwise the listen address.
   */
  static String bindHost(String listenHost, String advertised) {
    try {
      boolean any = InetAddress.getByName(listenHost).isAnyLocalAddress();
      InetAddress own = InetAddress.getByName(advertised);
      return any && NetworkInterface.getByInetAddress(own) != null ? advertised : listenHost;
    } catch (SocketException | UnknownHostException unknown) {
      return listenHost;
    }
  }

  private static int free(String host, int wanted, PrimitiveIterator.OfInt others)
      throws IOException {
    for (int port = wanted; ; port = others.nextInt()) {
      try (ServerSocket probe = new ServerSocket()) {
        probe.bind(new InetSocketAddress(host, port));
        if (port != wanted) {
          LOG.warn("port {} of {} is taken; using {} instead", wanted, host, port);
        }
        return port;
      } catch (IOException taken) {
        if (!others.hasNext()) {
          throw taken;
        }
      }
    }
  }
}
