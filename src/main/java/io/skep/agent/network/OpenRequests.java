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
  private static final long FIRST_REQUEST_MILLIS = 500;

  private OpenRequests() {}

  static long count(List<TcpSocket> sockets) {
    return withOpenRequest(sockets).count();
  }

  static long countActiveWithin(List<TcpSocket> sockets, Duration maxAge) {
    return withOpenRequest(sockets)
        .filter(
            each ->
                Math.min(each.sent().idleMillis(), each.received().idleMillis())
                    < maxAge.toMillis())
        .count();
  }

  private static Stream<TcpSocket> withOpenRequest(List<TcpSocket> sockets) {
    Set<Integer> listening =
        sockets.stream()
            .filter(TcpSocket::listening)
            .map(TcpSocket::port)
            .collect(Collectors.toSet());
    return sockets.stream()
        .filter(each -> !each.listening() && listening.contains(each.port()))
        .filter(OpenRequests::hasOpenRequest);
  }

  private static boolean hasOpenRequest(TcpSocket connection) {
    long millisSinceSent = connection.sent().idleMillis();
    long millisSinceReceived = connection.received().idleMillis();
    if (millisSinceSent == 0) {
      return true; // A response is being sent, or the connection is being set up.
    }
    if (connection.received().bytes() == 0) {
      return millisSinceReceived < FIRST_REQUEST_MILLIS;
    }
    boolean simultaneous =
        millisSinceReceived == millisSinceSent
            && millisSinceReceived < FIRST_REQUEST_MILLIS; // The order is unknown.
    return connection.sent().bytes() == 0 || millisSinceReceived < millisSinceSent || simultaneous;
  }
}
