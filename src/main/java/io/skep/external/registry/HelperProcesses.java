package io.skep.external.registry;

import io.skep.external.process.Subprocess;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs Docker's credential helpers for the Skep daemon, with only the given environment, and kills
 * them and their children at the timeout. Errors never quote a helper's output, which may be a
 * secret, because errors appear in logs and in the status of tasks.
 */
record HelperProcesses(Map<String, String> environment, Duration timeout)
    implements DockerConfig.HelperRunner {
  private static final int MAX_OUTPUT_BYTES = 64 * 1024;

  @Override
  public Optional<String> get(String program, String server) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(find(program).toString(), "get")
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().clear();
    builder.environment().putAll(environment);
    Subprocess.Result result;
    try {
      result = new Subprocess(program, timeout, MAX_OUTPUT_BYTES).run(builder, server);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for " + program);
    }
    if (result.status() != 0 && !result.stdoutText().contains(DockerConfig.NOT_FOUND)) {
      throw new IOException(program + " failed with status " + result.status());
    }
    return result.status() == 0 ? Optional.of(result.stdoutText()) : Optional.empty();
  }

  private Path find(String program) throws IOException {
    return Stream.of(environment.getOrDefault("PATH", "").split(":", -1))
        .filter(folder -> folder.startsWith("/") && program.matches("[\\w.-]+"))
        .map(folder -> Path.of(folder, program))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() -> new IOException(program + " is not on the daemon's PATH"));
  }

  /** Omits the environment, which may hold secrets. */
  @Override
  public String toString() {
    return "credential helpers";
  }
}
