package io.skep.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.agent.engine.EngineException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An engine that shuts down closes its socket first, and serves open connections to its end. */
final class StoppingEngineTest {
  private static final String VERSION = "{\"ApiVersion\":\"1.41\"}";

  private final List<String> received = new CopyOnWriteArrayList<>();

  @Test
  void noContainerIsStartedOverAConnectionThatIsStillOpen(@TempDir Path folder) throws IOException {
    Path socket = folder.resolve("engine.sock");
    ServerSocketChannel server =
        ServerSocketChannel.open(StandardProtocolFamily.UNIX)
            .bind(UnixDomainSocketAddress.of(socket));
    Thread.ofVirtual().start(() -> serveOneConnection(server));

    try (DockerEngine engine = new DockerEngine(URI.create("unix://" + socket))) {
      engine.kill("old");

      assertThatThrownBy(() -> engine.start("new"))
          .isInstanceOfSatisfying(EngineException.class, e -> assertThat(e.isTemporary()).isTrue())
          .hasMessageContaining("stopping");
    }
    assertThat(received)
        .anyMatch(line -> line.contains("/old/kill"))
        .noneMatch(line -> line.contains("/new/start"));
  }

  private void serveOneConnection(ServerSocketChannel server) {
    String answer = "HTTP/1.1 200 OK\r\nContent-Length: " + VERSION.length() + "\r\n\r\n" + VERSION;
    try (SocketChannel client = server.accept()) {
      server.close();
      BufferedReader in = new BufferedReader(Channels.newReader(client, StandardCharsets.UTF_8));
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        received.add(line);
        if (line.isEmpty()) {
          client.write(StandardCharsets.UTF_8.encode(answer));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
