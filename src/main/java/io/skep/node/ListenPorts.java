package io.skep.node;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketException;
import java.net.UnknownHostException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ports that a node listens on in addition to its control port.
 *
 * <p>With Docker's default control port these are the well-known ports. Nodes on the same address
 * must have different control ports, and then use any free ports. A free port is also used if a
 * well-known one is taken. The chosen ports are stored.
 *
 * @param bindHost the address to listen on
 */
public record ListenPorts(String bindHost, int raft, int gossip) {
  static final int RAFT = 2378;
  static final int GOSSIP = 7946;
  private static final Logger LOG = LoggerFactory.getLogger(ListenPorts.class);

  /** Chooses free ports. */
  public static ListenPorts choose(AdvertiseAddress.HostPort listen, String advertised)
      throws IOException {
    String host = bindHost(listen.host(), advertised);
    boolean usual = listen.port() == AdvertiseAddress.DEFAULT_PORT;
    int raft = free(host, usual ? RAFT : 0);
    return new ListenPorts(host, raft, free(host, usual ? GOSSIP : 0));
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

  private static int free(String host, int wanted) throws IOException {
    try (ServerSocket probe = new ServerSocket()) {
      probe.bind(new InetSocketAddress(host, wanted));
      return probe.getLocalPort();
    } catch (IOException taken) {
      if (wanted == 0) {
        throw taken;
      }
      int other = free(host, 0);
      LOG.warn("port {} of {} is taken; using {} instead", wanted, host, other);
      return other;
    }
  }
}
