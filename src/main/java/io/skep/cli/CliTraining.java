package io.skep.cli;

import io.skep.external.files.Directories;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;

/**
 * A training run for the JVM's start-up cache: runs the common commands against a socket with
 * canned responses, so that the cache includes the classes that they load.
 */
public final class CliTraining {
  /** One response with all the fields that the commands read. */
  private static final String RESPONSE =
      """
      {"subject":"a","state":"b","reason":"c","because":[{"time":"2026-01-01T00:00:00Z","text":"d"}],"next":["e"],"number":1.5,
       "id":"f","changes":true,"endedAt":"2026-01-01T00:00:00Z","images":[{"name":"g","state":"done"}],
       "services":[{"name":"h","action":"update","state":"done","after":["i"],"changes":[{"field":"j","from":"k","to":"l"}]}]}
      """;

  /** Serves both as the Compose file and as the output of the fake {@code docker} command. */
  private static final String PROJECT =
      """
      {"services": {"a": {"image": "b", "restart": "always", "environment": {"C": "d"},
        "volumes": [{"type": "bind", "source": "/e", "target": "/f"}], "healthcheck": {"retries": 1}}}}
      """;

  private CliTraining() {}

  /**
   * Runs the commands; their output does not matter. The argument is an empty directory, which must
   * be the {@code PATH}, because a fake {@code docker} script is written to it.
   */
  public static void main(String[] arguments) throws IOException {
    Path tools = Path.of(arguments[0]);
    Path project = Files.writeString(tools.resolve("compose.yaml"), PROJECT);
    Files.writeString(tools.resolve(".env"), "C=d\n");
    Files.setPosixFilePermissions(
        Files.writeString(tools.resolve("docker"), "#!/bin/sh\necho '" + PROJECT + "'\n"),
        PosixFilePermissions.fromString("rwx------"));
    Path directory = Files.createTempDirectory("skep");
    Path socket = directory.resolve("s");
    try (ServerSocketChannel server =
        ServerSocketChannel.open(StandardProtocolFamily.UNIX)
            .bind(UnixDomainSocketAddress.of(socket))) {
      Thread.ofPlatform().daemon().start(() -> serve(server));
      Stream.of("why a", "ps", "health", "log", "explain a", "revisions a", "api GET /a")
          .forEach(command -> run(socket, command.split(" ", -1)));
      run(socket, "deploy", "--yes", "--read-as=compose", "--compose-file=" + project, "a");
      run(socket, "deploy", "--yes", "--compose-file=" + project, "a");
    } finally {
      Directories.delete(directory);
    }
  }

  private static void run(Path socket, String... command) {
    String[] arguments =
        Stream.concat(Stream.of(command), Stream.of("--host", "unix://" + socket))
            .toArray(String[]::new);
    var _ = Main.commandLineFor(arguments).execute(arguments);
  }

  private static void serve(ServerSocketChannel server) {
    byte[] response =
        ("HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nConnection: close\r\nContent-Length: "
                + RESPONSE.length()
                + "\r\n\r\n"
                + RESPONSE)
            .getBytes(StandardCharsets.UTF_8);
    while (server.isOpen()) {
      try (SocketChannel client = server.accept()) {
        client.read(ByteBuffer.allocate(1 << 16));
        client.write(ByteBuffer.wrap(response));
      } catch (IOException _) {
        // Either the training has ended, or the command reports the failure itself.
      }
    }
  }
}
