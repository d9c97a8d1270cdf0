package io.skep.agent.network;

import io.skep.agent.netlink.TcpSocket;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Counts the requests that a container has received over TCP and not answered yet. The kernel knows
 * when a connection has last carried data each way: if the last data came in, an answer is due.
 * Connections that are merely kept open do not count.
 */
final class OpenRequests {
  /** How long a new connection may take to carry its first request, in milliseconds. */
  private static final long FRESH = 500;

  private OpenRequests() {}

  /** Counts the open requests among the sockets of a container. */
  static long count(List<TcpSocket> sockets) {
    return open(sockets).count();
  }

  /** Counts those that have carried data within this time. */
  static long countRecent(List<TcpSocket> sockets, Duration age) {
    return open(sockets)
        .filter(each -> Math.min(each.sent().age(), each.received().age()) < age.toMillis())
        .count();
  }

  private static Stream<TcpSocket> open(List<TcpSocket> sockets) {
    Set<Integer> listening =
        sockets.stream()
            .filter(TcpSocket::listens)
            .map(TcpSocket::port)
            .collect(Collectors.toSet());
    return sockets.stream()
        .filter(each -> !each.listens() && listening.contains(each.port()))
        .filter(OpenRequests::isOpen);
  }

  private static boolean isOpen(TcpSocket connection) {
    long sent = connection.sent().age();
    long received = connection.received().age();
    if (sent == 0) {
      return true; // An answer is on its way, or the connection is being set up.
    }
    if (connection.received().bytes() == 0) {
      return received < FRESH;
    }
    boolean together = received == sent && received < FRESH; // Which was last cannot be told.
    return connection.sent().bytes() == 0 || received < sent || together;
  }
}
