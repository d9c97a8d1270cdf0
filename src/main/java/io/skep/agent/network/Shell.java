package io.skep.agent.network;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs scripts that read and change the kernel's network settings. One script with many commands is
 * much cheaper than a process for each.
 */
final class Shell {
  private final Duration timeout;

  Shell() {
    this(Duration.ofSeconds(30));
  }

  Shell(Duration timeout) {
    this.timeout = timeout;
  }

  /**
   * What a script has printed.
   *
   * @param errors what it wrote to its error output; empty if all commands succeeded
   */
  record Output(String text, String errors) {}

  /**
   * Runs a script with {@code sh}.
   *
   * @throws IllegalStateException if it takes too long
   */
  Output run(String script) throws InterruptedException {
    try {
      Process process = new ProcessBuilder("sh", "-s").start();
      var output =
          beside(() -> read(process.getInputStream()))
              .thenCombine(
                  beside(() -> read(process.getErrorStream())),
                  (text, errors) -> new Output(text, errors.strip()));
      var _ = beside(() -> write(process.getOutputStream(), script));
      try {
        return output.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      } finally {
        if (!output.isDone()) {
          // A child that survived would go on changing the kernel's settings.
          Stream.concat(Stream.of(process.toHandle()), process.descendants())
              .toList()
              .forEach(ProcessHandle::destroyForcibly);
        }
      }
    } catch (TimeoutException e) {
      throw new IllegalStateException(
          "the kernel's network tools did not end within " + timeout.toSeconds() + " s", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException("cannot read the output of the kernel's network tools", e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Uses a platform thread, as a pipe would hold the carrier of a virtual one. */
  private static <T> CompletableFuture<T> beside(Supplier<T> work) {
    return CompletableFuture.supplyAsync(
        work, Thread.ofPlatform().daemon().name("skep-shell")::start);
  }

  private static boolean write(OutputStream to, String script) {
    try (to) {
      to.write(script.getBytes(StandardCharsets.UTF_8));
      return true;
    } catch (IOException _) {
      return false; // The script has ended early, and its output says why.
    }
  }

  private static String read(InputStream from) {
    try (from) {
      return new String(from.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
