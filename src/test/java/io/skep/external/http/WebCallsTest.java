package io.skep.external.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class WebCallsTest {
  private static final Duration AMPLE = Duration.ofMinutes(1);

  private HttpServer server;

  @BeforeEach
  void serve() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/bytes",
        exchange -> {
          int size = Integer.parseInt(exchange.getRequestURI().getQuery());
          exchange.sendResponseHeaders(200, size);
          try (OutputStream body = exchange.getResponseBody()) {
            body.write(new byte[size]);
          }
        });
    server.createContext(
        "/unfinished",
        exchange -> {
          exchange.sendResponseHeaders(200, 2);
          exchange.getResponseBody().write('{');
          exchange.getResponseBody().flush();
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void aResponseMayHaveAMebibyte() throws IOException {
    assertThat(get("/bytes?1048576", AMPLE).body()).hasSize(1 << 20);
    assertThatThrownBy(() -> get("/bytes?1048577", AMPLE)).isInstanceOf(IOException.class);
  }

  /** With the JDK's own timeout, the caller waited for as long as the server liked. */
  @Test
  void theTimeLimitCoversTheBody() {
    assertThatThrownBy(() -> get("/unfinished", Duration.ofSeconds(1)))
        .hasMessage("no answer within 1 s");
  }

  private HttpResponse<byte[]> get(String path, Duration limit) throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path);
    return WebCalls.sendOnce(WebCalls.builder(), HttpRequest.newBuilder(uri).build(), limit);
  }
}
