package io.skep.agent.network;

import io.skep.agent.netlink.TcpSocket;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Counts the requests that a container has received over TCP and not answered yet. The kernel knows
 * when a connection last carried data in each direction: if the last data came in, a response is
 * due. Idle keep-alive connections do not count.
 */
final class OpenRequests {
  /** How long a new connection may take to send its first request. */
  private static final long FRESH = 500;

  private OpenRequests() {}

  static long count(List<TcpSocket> sockets) {
    return open(sockets).count();
  }

  /** Counts the open requests whose connection has carried data within the given time. */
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
      return true; // A response is being sent, or the connection is being set up.
    }
    if (connection.received().bytes() == 0) {
      return received < FRESH;
    }
    boolean together = received == sent && received < FRESH; // The order is unknown.
    return connection.sent().bytes() == 0 || received < sent || together;
  }
}
