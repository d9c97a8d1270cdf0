package io.skep.daemon.swarm;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.util.Optional;

/** Finds the local address from which this host connects to another. The methods block. */
final class SourceAddress {
  private static final int CONNECT_TIMEOUT_MILLIS = 2_000;

  private SourceAddress() {}

  /** Looks the address up in the routing table; sends no packet. */
  static InetAddress byRoute(String host, int port) throws SocketException {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(host, port));
      return socket.getLocalAddress();
    }
  }

  /** Like {@link #byRoute}; empty if there is no route. */
  static Optional<InetAddress> findByRoute(InetSocketAddress to) {
    try {
      return Optional.of(byRoute(to.getHostString(), to.getPort()));
    } catch (SocketException noRoute) {
      return Optional.empty();
    }
  }

  /** Finds the address by opening a TCP connection; empty if that fails. */
  static Optional<InetAddress> findByConnecting(InetSocketAddress to) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(
          new InetSocketAddress(to.getHostString(), to.getPort()), CONNECT_TIMEOUT_MILLIS);
      return Optional.of(socket.getLocalAddress());
    } catch (IOException unreachable) {
      return Optional.empty();
    }
  }
}
