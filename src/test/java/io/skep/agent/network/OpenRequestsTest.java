package io.skep.agent.network;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tells requests that wait for an answer from connections that are merely kept open. */
final class OpenRequestsTest {
  private static final String LISTENING =
      """
      LISTEN 0      4096   127.0.0.11:38765 0.0.0.0:*
      LISTEN 0      9               *:80          *:*
      ---
      """;

  private static String connection(String local, String info) {
    return "ESTAB 0 0 [::ffff:10.0.1.3]:" + local + " [::ffff:10.0.1.9]:41000 cubic " + info + "\n";
  }

  @ParameterizedTest
  @CsvSource({
    "80, bytes_received:80 lastsnd:900 lastrcv:100, 1",
    "80, bytes_sent:70 bytes_received:80 lastsnd:900 lastrcv:100, 1",
    "80, bytes_sent:70 bytes_received:80 lastsnd:100 lastrcv:900, 0",
    // Answered within the same millisecond, or not yet: this cannot be told while it is fresh.
    "80, bytes_sent:70 bytes_received:80 lastsnd:100 lastrcv:100, 1",
    "80, bytes_sent:70 bytes_received:80 lastsnd:5000 lastrcv:5000, 0",
    // A new connection will carry a request soon, an old one without any will not.
    "80, lastsnd:10 lastrcv:10, 1",
    "80, lastsnd:9000 lastrcv:9000, 0",
    // The container's own connection to a database, which has just answered it.
    "51234, bytes_sent:70 bytes_received:80 lastsnd:900 lastrcv:100, 0",
  })
  void onlyRequestsWithoutAnAnswerCount(String port, String info, long open) {
    assertThat(OpenRequests.count(LISTENING + connection(port, info))).isEqualTo(open);
  }

  /**
   * A websocket whose client has answered a ping looks like a request, but soon like an old one.
   */
  @ParameterizedTest
  @CsvSource({"lastsnd:150 lastrcv:100, 1", "lastsnd:7050 lastrcv:7000, 0"})
  void oldRequestsAreNotRecent(String times, long recent) {
    String output = LISTENING + connection("80", "bytes_sent:70 bytes_received:80 " + times);
    assertThat(OpenRequests.countRecent(output, Drain.LAST_REQUESTS)).isEqualTo(recent);
  }
}
