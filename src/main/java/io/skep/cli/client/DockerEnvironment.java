package io.skep.cli.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** The variables with which another program, such as {@code docker}, reaches the same daemon. */
public final class DockerEnvironment implements AutoCloseable {
  private final Map<String, String> variables;
  private final Path folder;

  /** Prepares the variables, and settings that send these headers and the user's token. */
  public DockerEnvironment(Endpoint endpoint, Map<String, String> headers) throws IOException {
    variables = endpoint.exported();
    folder = Files.createTempDirectory("skep-docker");
    // The folder may hold a token, and must not outlast a Control-C.
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    Map<String, String> all = new HashMap<>(headers);
    endpoint.authorization().ifPresent(value -> all.put("Authorization", value));
    if (!all.isEmpty()) {
      variables.put(
          "DOCKER_CONFIG", DockerConfig.of(variables).copyTo(folder, all).folder().toString());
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

  /** Deletes the settings; of links, not what they lead to. */
  @Override
  public synchronized void close() {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException _) {
      // They are gone already, or stay in a folder that only this user can enter.
    }
  }
}
