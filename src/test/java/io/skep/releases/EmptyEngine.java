package io.skep.releases;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.skep.api.http.ListenAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** A Docker Engine without networks and containers, for the routes that ask it before they act. */
public final class EmptyEngine implements AutoCloseable {
  private static final Map<String, String> ANSWERS =
      Map.of(
          "/_ping", "OK",
          "/version", "{\"Version\":\"24.0.0\",\"ApiVersion\":\"1.43\",\"MinAPIVersion\":\"1.12\"}",
          "/info", "{\"ServerVersion\":\"24.0.0\",\"Swarm\":{\"LocalNodeState\":\"inactive\"}}",
          "/networks", "[]");

  private final HttpServer server;

  public EmptyEngine() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", EmptyEngine::answer);
    server.start();
  }

  private static void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      String known =
          ANSWERS.get(exchange.getRequestURI().getPath().replaceFirst("^/v[\\d.]+/", "/"));
      byte[] body =
          (known == null ? "{\"message\":\"not found\"}" : known).getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().add("Api-Version", "1.43");
      exchange.getResponseHeaders().add("Content-Type", "application/json");
      boolean isHead = exchange.getRequestMethod().equals("HEAD");
      exchange.sendResponseHeaders(known == null ? 404 : 200, isHead ? -1 : body.length);
      if (!isHead) {
        exchange.getResponseBody().write(body);
      }
    }
  }

  String url() {
    return "tcp://127.0.0.1:" + server.getAddress().getPort();
  }

  public ListenAddress address() {
    return ListenAddress.parse(url());
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
