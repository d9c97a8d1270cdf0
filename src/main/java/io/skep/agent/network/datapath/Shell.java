package io.skep.agent.network.datapath;

import io.skep.external.process.Subprocess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;

/**
 * Runs scripts that read and change the kernel's network settings. One script with many commands is
 * much cheaper than a process for each.
 */
public final class Shell {
  // The name in error messages, the timeout, and the output limit in bytes.
  private static final Subprocess SH =
      new Subprocess("the kernel's network tools", Duration.ofSeconds(30), 256 << 20);

  private Shell() {}

  /** A script's standard output and error. The latter is empty if all commands succeeded. */
  public record Output(String text, String errors) {}

  /** Runs a script with {@code sh}; throws {@link UncheckedIOException} if it takes too long. */
  public static Output run(String script) throws InterruptedException {
    try {
      Subprocess.Result result = SH.run(new ProcessBuilder("sh", "-s"), script);
      return new Output(result.stdoutText(), result.stderr().strip());
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }
}
