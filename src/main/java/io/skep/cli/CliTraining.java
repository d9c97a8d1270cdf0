package io.skep.cli;

import io.skep.files.Directories;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs the everyday commands against a socket with canned answers, so that the start-up cache has
 * the classes that they need.
 */
public final class CliTraining {
  private static final String ANSWER =
      """
      {"subject":"a","state":"b","reason":"c","because":[{"time":"2026-01-01T00:00:00Z","text":"d"}],"next":["e"],"number":1.5}
      """;

  private CliTraining() {}

  /** Runs them; what they say does not matter. */
  public static void main(String[] arguments) throws IOException {
    Path folder = Files.createTempDirectory("skep");
    Path socket = folder.resolve("s");
    try (ServerSocketChannel server =
        ServerSocketChannel.open(StandardProtocolFamily.UNIX)
            .bind(UnixDomainSocketAddress.of(socket))) {
      Thread.ofPlatform().daemon().start(() -> serve(server));
      for (String command :
          List.of("why a", "ps", "health", "log", "explain a", "revisions a", "api GET /a")) {
        String[] words =
            Stream.concat(
                    Stream.of(command.split(" ", -1)), Stream.of("--host", "unix://" + socket))
                .toArray(String[]::new);
        var _ = Main.commandLineFor(words).execute(words);
      }
    } finally {
      Directories.delete(folder);
    }
  }

  private static void serve(ServerSocketChannel server) {
    byte[] answer =
        ("HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nConnection: close\r\nContent-Length: "
                + ANSWER.length()
                + "\r\n\r\n"
                + ANSWER)
            .getBytes(StandardCharsets.UTF_8);
    while (server.isOpen()) {
      try (SocketChannel client = server.accept()) {
        client.read(ByteBuffer.allocate(1 << 16));
        client.write(ByteBuffer.wrap(answer));
      } catch (IOException _) {
        // The training has ended, or the command says what went wrong.
      }
    }
  }
}
