package io.skep.external.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Runs a program to its end and collects its output. A program that exceeds a limit is killed with
 * all its descendants. Errors never quote the output, which may hold secrets.
 *
 * @param name the program's name in error messages
 * @param maxOutputBytes the limit for each of standard output and standard error
 */
public record Subprocess(String name, Duration timeout, int maxOutputBytes) {
  /** Platform threads, because I/O on a pipe would block the carrier of a virtual thread. */
  private static final Executor PIPE_THREADS =
      task -> Thread.ofPlatform().daemon().name("skep-subprocess").start(task);

  public record Result(int status, byte[] stdout, String stderr) {
    public String stdoutText() {
      return new String(stdout, UTF_8);
    }
  }

  /**
   * Runs the program until it has exited and closed its output. Throws {@link IOException} if the
   * program cannot start or exceeds a limit, but not for a nonzero exit status.
   */
  public Result run(ProcessBuilder program, String stdin) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    Process process = program.start();
    CompletableFuture<byte[]> stdout = read(process, process.getInputStream());
    CompletableFuture<byte[]> stderr = read(process, process.getErrorStream());
    PIPE_THREADS.execute(() -> write(process.getOutputStream(), stdin));
    try {
      CompletableFuture.allOf(stdout, stderr).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
      if (!process.waitFor(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        throw new TimeoutException();
      }
      return new Result(process.exitValue(), stdout.join(), new String(stderr.join(), UTF_8));
    } catch (TimeoutException e) {
      throw new IOException(name + " did not end within " + timeout.toSeconds() + " s", e);
    } catch (ExecutionException e) {
      throw new IOException(e.getCause() == null ? name : e.getCause().getMessage(), e);
    } finally {
      kill(process);
    }
  }

  private CompletableFuture<byte[]> read(Process process, InputStream pipe) {
    return CompletableFuture.supplyAsync(
        () -> {
          try (pipe) {
            byte[] bytes = pipe.readNBytes(maxOutputBytes + 1);
            if (bytes.length > maxOutputBytes) {
              kill(process);
              throw new IOException(name + " prints more than " + maxOutputBytes + " bytes");
            }
            return bytes;
          } catch (IOException e) {
            throw new CompletionException(e);
          }
        },
        PIPE_THREADS);
  }

  private static void write(OutputStream pipe, String text) {
    try (pipe) {
      pipe.write(text.getBytes(UTF_8));
    } catch (IOException _) {
      // The program need not read its input; if it has failed, its status and output say so.
    }
  }

  /** Lists the descendants before killing any, because an orphan is no longer a descendant. */
  private static void kill(Process process) {
    if (process.isAlive()) {
      Stream.concat(Stream.of(process.toHandle()), process.descendants())
          .toList()
          .forEach(ProcessHandle::destroyForcibly);
    }
  }
}
