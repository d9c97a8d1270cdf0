package io.skep.membership.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Against a stand-in with one key, for machines that have no Consul. */
final class ConsulDiscoveryTest {
  private volatile byte[] value = new byte[0];
  private volatile int status = 404;

  @Test
  void aKeyThatIsNotSetIsNoFailureButARefusalIs() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/v1/kv/managers", this::answer);
    server.start();
    try {
      Discovery consul =
          Discovery.of(
              "discovery://consul/127.0.0.1:" + server.getAddress().getPort() + "/managers");
      assertThat(consul.find()).isEmpty();
      consul.announce(List.of("192.0.2.1:2377", "192.0.2.2:2377"));
      assertThat(consul.find()).containsExactly("192.0.2.1:2377", "192.0.2.2:2377");
      value = "denied".getBytes(UTF_8);
      status = 403;
      assertThatThrownBy(consul::find).hasMessageContaining("status 403");
    } finally {
      server.stop(0);
    }
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      if (exchange.getRequestMethod().equals("PUT")) {
        value = exchange.getRequestBody().readAllBytes();
        status = 200;
      }
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(value);
    }
  }
}
