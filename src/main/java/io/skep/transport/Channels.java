package io.skep.transport;

import io.skep.ca.Identity;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;

/**
 * Opens channels (connections in the length-prefixed protocol of {@link ControlSocket}) to
 * managers, and remembers those of earlier releases, which speak only HTTP. Thread-safe.
 */
final class Channels {
  /** How long to use HTTP with such a manager before a channel is tried again. */
  private static final Duration UNSUPPORTED_TTL = Duration.ofMinutes(5);

  /** The manager speaks only HTTP. Nothing was sent to it. */
  static final class Unsupported extends IOException {}

  private final SSLContext tls;
  private final Predicate<Identity> allowedPeers;
  private final Duration connectTimeout;
  private final Map<InetSocketAddress, Long> refusedAtNanos = new ConcurrentHashMap<>();

  Channels(SSLContext tls, Predicate<Identity> allowedPeers, Duration connectTimeout) {
    this.tls = tls;
    this.allowedPeers = allowedPeers;
    this.connectTimeout = connectTimeout;
  }

  boolean maySupportChannels(InetSocketAddress to) {
    Long at = refusedAtNanos.get(to);
    return at == null || System.nanoTime() - at > UNSUPPORTED_TTL.toNanos();
  }

  /**
   * Opens a channel; blocks. The timeout applies to the handshake and to later reads. Throws {@link
   * ConnectException} if no TCP connection was established.
   */
  ControlSocket open(InetSocketAddress to, Duration timeout) throws IOException {
    Socket tcp = new Socket(Proxy.NO_PROXY);
    try {
      connect(tcp, to, timeout.compareTo(connectTimeout) < 0 ? timeout : connectTimeout);
      tcp.setSoTimeout(ControlSocket.millis(timeout));
      ControlSocket socket = ControlSocket.connect(tcp, tls, allowedPeers);
      if (!socket.isChannel()) {
        refusedAtNanos.put(to, System.nanoTime());
        socket.tls().shutdownOutput();
        throw new Unsupported();
      }
      return socket;
    } catch (IOException e) {
      ControlSocket.closeQuietly(tcp);
      throw e;
    }
  }

  private static void connect(Socket tcp, InetSocketAddress to, Duration timeout)
      throws IOException {
    try {
      tcp.connect(
          new InetSocketAddress(InetAddress.getByName(to.getHostString()), to.getPort()),
          ControlSocket.millis(timeout));
    } catch (IOException e) {
      ConnectException failure = new ConnectException(e.getMessage());
      failure.initCause(e);
      throw failure;
    }
  }
}
