package io.skep.agent.docker;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.skep.agent.engine.EngineException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Under systemd, the socket of an engine still accepts connections when the engine has ended. */
final class StoppingEngineTest {
  private static final byte[] ANSWER =
      """
      {"ApiVersion":"1.47","Id":"c","State":{"FinishedAt":"2026-01-01T11:59:00Z"}}
      """
          .getBytes(StandardCharsets.UTF_8);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theEndOfAContainerIsAskedForAgainOnlyIfTheEngineHasEnded(boolean ends) throws IOException {
    AtomicBoolean hasEnded = new AtomicBoolean();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            if (exchange.getRequestURI().getPath().endsWith("/events")) {
              hasEnded.set(ends);
            } else if (!hasEnded.get()) {
              exchange.sendResponseHeaders(200, ANSWER.length);
              exchange.getResponseBody().write(ANSWER);
            }
          }
        });
    server.start();
    try (DockerEngine engine =
        new DockerEngine(URI.create("tcp://127.0.0.1:" + server.getAddress().getPort()))) {
      assertThatThrownBy(() -> engine.terminationCause("c"))
          .hasFieldOrPropertyWithValue(
              "kind", ends ? EngineException.Kind.UNAVAILABLE : EngineException.Kind.REFUSED);
      if (ends) {
        assertThatThrownBy(() -> engine.start("c")).hasMessageContaining("the engine is stopping");
      }
    } finally {
      server.stop(0);
    }
  }
}
