package io.skep.cli.client;

import io.skep.cli.tunnel.TokenRelay;
import io.skep.external.process.ExitHooks;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The environment with which a child process, such as {@code docker}, reaches the same API. */
public final class DockerEnvironment implements AutoCloseable {
  private final Map<String, String> variables;
  private final Path tempDirectory;
  private @Nullable Closeable relay;

  /** Prepares the variables, and a Docker config that adds these headers to each request. */
  public DockerEnvironment(Endpoint endpoint, Map<String, String> headers) throws IOException {
    tempDirectory = Files.createTempDirectory("skep");
    // The directory may hold a copy of the user's registry logins, so delete it on Ctrl-C too.
    ExitHooks.add(this::close);
    String authorization = endpoint.authorization().orElse(null);
    Path socket = tempDirectory.resolve("s");
    // A local relay handles tokens and TLS. A Docker context would not work: Compose passes the
    // context's certificates on as environment variables, and buildx then finds no builder.
    if (authorization == null && !endpoint.isTls()) {
      variables = endpoint.childEnvironment();
    } else {
      endpoint.openTunnel();
      relay = TokenRelay.listen(socket, endpoint.uri(), endpoint.sslContext(), authorization);
      variables = endpoint.childEnvironmentVia(socket);
    }
    if (!headers.isEmpty()) {
      Path settings = Files.createDirectory(tempDirectory.resolve("settings"));
      DockerConfig.of(variables).copyTo(settings, headers);
      variables.put("DOCKER_CONFIG", settings.toString());
    }
  }

  /** Sets a process's environment. Unchanged variables keep their bytes, whatever the locale. */
  public void applyTo(ProcessBuilder process) {
    process.environment().keySet().removeIf(name -> !variables.containsKey(name));
    variables.forEach(
        (name, value) -> {
          if (!value.equals(System.getenv(name))) {
            process.environment().put(name, value);
          }
        });
  }

  /** Stops the relay and deletes the temporary directory, without following links. */
  @Override
  public synchronized void close() {
    try (Closeable _ = relay;
        Stream<Path> files = Files.walk(tempDirectory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException _) {
      // The files are already gone, or remain in a directory that only this user can enter.
    }
  }
}
