package io.skep.agent.network;

import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * A lock that lets only one Skep daemon change the network settings of a host. It is a bound UDP
 * port, because a port, unlike a file, belongs to one network namespace and is freed when its
 * process exits. Port 1 is otherwise unused, so no wildcard listener conflicts with it.
 */
final class HostNetworkLock implements Closeable {
  private static final InetSocketAddress LOCK_ADDRESS = new InetSocketAddress("127.83.107.101", 1);

  private final DatagramSocket socket;

  private HostNetworkLock(DatagramSocket socket) {
    this.socket = socket;
  }

  /** Returns empty if another daemon holds the lock. */
  static Optional<HostNetworkLock> tryAcquire() {
    try {
      return Optional.of(new HostNetworkLock(new DatagramSocket(LOCK_ADDRESS)));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    socket.close();
  }
}
