package io.skep.agent.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.netlink.TcpSocket;
import io.skep.agent.netlink.TcpSocket.Traffic;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tells requests that wait for an answer from connections that are merely kept open. */
final class OpenRequestsTest {
  private static List<TcpSocket> sockets(int port, Traffic sent, Traffic received) {
    Traffic none = new Traffic(0, 0);
    return List.of(new TcpSocket(80, true, none, none), new TcpSocket(port, false, sent, received));
  }

  @ParameterizedTest
  @CsvSource({
    "80, 0, 900, 80, 100, 1",
    "80, 70, 900, 80, 100, 1",
    "80, 70, 100, 80, 900, 0",
    "80, 70, 0, 80, 900, 1",
    // Answered within the same millisecond, or not yet: this cannot be told while it is fresh.
    "80, 70, 100, 80, 100, 1",
    "80, 70, 5000, 80, 5000, 0",
    // A new connection will carry a request soon, an old one without any will not.
    "80, 0, 10, 0, 10, 1",
    "80, 0, 9000, 0, 9000, 0",
    // The container's own connection to a database, which has just answered it.
    "51234, 70, 900, 80, 100, 0",
  })
  void onlyRequestsWithoutAnAnswerCount(
      int port, long sent, long sentAge, long received, long receivedAge, long open) {
    var sockets = sockets(port, new Traffic(sent, sentAge), new Traffic(received, receivedAge));
    assertThat(OpenRequests.count(sockets)).isEqualTo(open);
  }

  /**
   * A websocket whose client has answered a ping looks like a request, but soon like an old one.
   */
  @ParameterizedTest
  @CsvSource({"150, 100, 1", "7050, 7000, 0"})
  void oldRequestsAreNotRecent(long sentAge, long receivedAge, long recent) {
    var sockets = sockets(80, new Traffic(70, sentAge), new Traffic(80, receivedAge));
    assertThat(OpenRequests.countActiveWithin(sockets, Drain.LAST_TASK_TIMEOUT)).isEqualTo(recent);
  }
}
