package io.skep.cli.client;

import io.skep.cli.tunnel.TokenRelay;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The variables with which another program, such as {@code docker}, reaches the same daemon. */
public final class DockerEnvironment implements AutoCloseable {
  private final Map<String, String> variables;
  private final Path folder;
  private @Nullable Closeable relay;

  /** Prepares the variables, with settings that send these headers. */
  public DockerEnvironment(Endpoint endpoint, Map<String, String> headers) throws IOException {
    folder = Files.createTempDirectory("skep");
    // The folder may hold a copy of the user's logins, and must not outlast a Control-C.
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    String authorization = endpoint.authorization().orElse(null);
    Path socket = folder.resolve("s");
    // Compose passes a context's certificates on as variables, for which buildx has no builder.
    if (authorization == null && !endpoint.isTls()) {
      variables = endpoint.exported();
    } else {
      endpoint.open();
      relay = TokenRelay.listen(socket, endpoint.uri(), endpoint.certificates(), authorization);
      variables = endpoint.exportedAs(socket);
    }
    if (!headers.isEmpty()) {
      Path settings = Files.createDirectory(folder.resolve("settings"));
      DockerConfig.of(variables).copyTo(settings, headers);
      variables.put("DOCKER_CONFIG", settings.toString());
    }
  }

  /** Gives a process the variables. Unchanged ones keep their bytes, whatever the locale. */
  public void applyTo(ProcessBuilder process) {
    process.environment().keySet().removeIf(name -> !variables.containsKey(name));
    variables.forEach(
        (name, value) -> {
          if (!value.equals(System.getenv(name))) {
            process.environment().put(name, value);
          }
        });
  }

  /** Deletes the socket and the settings; of links, not what they lead to. */
  @Override
  public synchronized void close() {
    try (Closeable _ = relay;
        Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException _) {
      // They are gone already, or stay in a folder that only this user can enter.
    }
  }
}
