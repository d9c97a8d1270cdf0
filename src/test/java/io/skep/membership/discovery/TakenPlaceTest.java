package io.skep.membership.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** A drill with the real swarm's settings must not send that swarm's workers to itself. */
final class TakenPlaceTest {
  @Test
  void aRestoredSwarmWritesOnlyAKeyThatIsUnsetOrItsOwn() throws IOException {
    AtomicReference<byte[]> value = new AtomicReference<>();
    HttpServer consul =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    consul.createContext(
        "/v1/kv/managers",
        exchange -> {
          if (exchange.getRequestMethod().equals("PUT")) {
            value.set(exchange.getRequestBody().readAllBytes());
          }
          byte[] stored = value.get();
          exchange.sendResponseHeaders(stored == null ? 404 : 200, 0);
          exchange.getResponseBody().write(stored == null ? new byte[0] : stored);
          exchange.close();
        });
    consul.start();
    try {
      Discovery place =
          Discovery.of(
              "discovery://consul/127.0.0.1:" + consul.getAddress().getPort() + "/managers");
      place.announceUnlessTaken(List.of("a:1"));
      place.announceUnlessTaken(List.of("a:1", "b:1"));
      assertThatThrownBy(() -> place.announceUnlessTaken(List.of("drill:1")))
          .hasMessageContaining("does not replace the managers [a:1, b:1]");
      assertThat(place.find()).containsExactly("a:1", "b:1");
    } finally {
      consul.stop(0);
    }
  }
}
