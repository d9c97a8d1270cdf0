package io.skep.cli.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.skep.cli.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** {@code skep deployment watch} against a manager that refuses its first requests. */
final class DeploymentWatchTest {
  private static final String ENDED =
      "{\"id\":\"d1\",\"stack\":\"shop\",\"state\":\"succeeded\",\"endedAt\":\"2026-01-01T00:00:00Z\"}";

  private final StringWriter text = new StringWriter();

  @Test
  void aWatchThatBeginsDuringAnElectionWaitsForTheLeader() throws IOException {
    assertThat(watch("rpc error: code = Unknown desc = The swarm does not have a leader."))
        .isZero();
    assertThat(text.toString()).contains("waiting for the manager", "d1 of shop succeeded");
  }

  @Test
  void aWorkerIsNotAskedAgain() throws IOException {
    assertThat(watch("This node is not a swarm manager.")).isEqualTo(1);
    assertThat(text.toString()).contains("not a swarm manager").doesNotContain("succeeded");
  }

  private int watch(String refusal) throws IOException {
    AtomicInteger requests = new AtomicInteger();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          boolean refuses = requests.getAndIncrement() < 3;
          byte[] body =
              (refuses ? "{\"message\":\"" + refusal + "\"}" : ENDED)
                  .getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(refuses ? 503 : 200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    try {
      return Main.commandLine()
          .setOut(new PrintWriter(text))
          .setErr(new PrintWriter(text))
          .execute(
              "deployment",
              "watch",
              "shop",
              "--host=tcp://127.0.0.1:" + server.getAddress().getPort());
    } finally {
      server.stop(0);
    }
  }
}
