package io.skep.testbed;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The result of a program. Each run has a timeout, after which the program is killed. */
public record Ran(List<String> command, int exit, String out, String err) {

  /** The exit code of a program that was killed after its timeout. */
  public static final int TIMED_OUT = 124;

  /** Runs a program and waits for it. */
  public static Ran of(List<String> command) {
    return of(Wait.TIMEOUT, command);
  }

  /** Runs a prepared program and waits for it. */
  public static Ran of(ProcessBuilder prepared) {
    return of(Wait.TIMEOUT, prepared);
  }

  /** Runs a program and waits for it, at most {@code limit}. */
  public static Ran of(Duration limit, List<String> command) {
    return of(limit, new ProcessBuilder(command));
  }

  /** Runs a prepared program and waits for it, at most {@code limit}. */
  public static Ran of(Duration limit, ProcessBuilder prepared) {
    try {
      Process process = prepared.start();
      process.getOutputStream().close();
      CompletableFuture<String> out = read(process.getInputStream());
      CompletableFuture<String> err = read(process.getErrorStream());
      boolean ended = process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
      if (!ended) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().waitFor();
      }
      int exit = ended ? process.exitValue() : TIMED_OUT;
      return Diagnostics.answer(
          new Ran(List.copyOf(prepared.command()), exit, out.join(), err.join()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while running " + prepared.command(), e);
    }
  }

  /** Returns the output; throws if the program has failed. */
  public String orThrow() {
    if (exit != 0) {
      throw new AssertionError(this.toString());
    }
    return out;
  }

  /**
   * Whether this join goes on after its client has stopped waiting, as on a busy machine. Throws if
   * it has failed.
   */
  public boolean continuesInBackground() {
    boolean continues = (out + err).contains("will continue in the background");
    if (!continues) {
      orThrow();
    }
    return continues;
  }

  @Override
  public String toString() {
    return String.join(" ", command)
        + " -> "
        + (exit == TIMED_OUT ? "timed out" : exit)
        + "\n"
        + out
        + err;
  }

  /** Whether a program is installed. */
  public static boolean isOnPath(String program) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(":"))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
  }

  static CompletableFuture<String> read(InputStream stream) {
    CompletableFuture<String> text = new CompletableFuture<>();
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try (stream) {
                text.complete(new String(stream.readAllBytes(), StandardCharsets.UTF_8));
              } catch (IOException e) {
                text.completeExceptionally(e);
              }
            });
    return text;
  }
}
