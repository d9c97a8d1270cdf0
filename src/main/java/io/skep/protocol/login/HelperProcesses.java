package io.skep.protocol.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Runs credential helpers for the daemon. Errors never quote what a helper prints, since that may
 * be a secret, and they reach logs and the errors of tasks.
 *
 * @param environment all variables that a helper gets
 * @param timeout after which a helper and its children are killed
 */
record HelperProcesses(Map<String, String> environment, Duration timeout)
    implements DockerConfig.Helpers {
  private static final int MOST_BYTES = 64 * 1024;

  @Override
  public Optional<String> get(String program, String server) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(find(program).toString(), "get")
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().clear();
    builder.environment().putAll(environment);
    Process process = builder.start();
    FutureTask<Optional<String>> answer = new FutureTask<>(() -> answer(process, program, server));
    // A read from a pipe would hold the carrier of a virtual thread.
    Thread.ofPlatform().daemon().name("skep-credential-helper").start(answer);
    try {
      return answer.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new IOException(program + " gave no answer within " + timeout.toSeconds() + " s", e);
    } catch (ExecutionException e) {
      throw new IOException(e.getCause() == null ? program : e.getCause().getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("gave up waiting for " + program);
    } finally {
      Stream.concat(Stream.of(process.toHandle()), process.descendants())
          .toList()
          .forEach(ProcessHandle::destroyForcibly);
    }
  }

  private static Optional<String> answer(Process process, String program, String server)
      throws IOException, InterruptedException {
    try (OutputStream input = process.getOutputStream()) {
      input.write(server.getBytes(UTF_8));
    } catch (IOException _) {
      // A helper with only one login need not read the question.
    }
    byte[] printed;
    try (InputStream output = process.getInputStream()) {
      printed = output.readNBytes(MOST_BYTES + 1);
    }
    if (printed.length > MOST_BYTES) {
      throw new IOException(program + " prints more than " + MOST_BYTES + " bytes");
    }
    String text = new String(printed, UTF_8);
    int status = process.waitFor();
    if (status != 0 && !text.contains(DockerConfig.NOT_FOUND)) {
      throw new IOException(program + " failed with status " + status);
    }
    return status == 0 ? Optional.of(text) : Optional.empty();
  }

  private Path find(String program) throws IOException {
    return Stream.of(environment.getOrDefault("PATH", "").split(":", -1))
        .filter(folder -> folder.startsWith("/") && program.matches("[\\w.-]+"))
        .map(folder -> Path.of(folder, program))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() -> new IOException(program + " is not on the daemon's PATH"));
  }

  /** Omits the variables. */
  @Override
  public String toString() {
    return "credential helpers";
  }
}
