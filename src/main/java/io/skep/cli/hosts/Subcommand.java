package io.skep.cli.hosts;

import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/** Runs another command of this program as a step of the present one. */
final class Subcommand {
  private Subcommand() {}

  /** Returns its exit code, or throws its {@link CommandFailed}. */
  static int run(Callable<Integer> command, PrintWriter out, List<String> arguments) {
    new CommandLine(command).setOut(out).setErr(out).parseArgs(arguments.toArray(String[]::new));
    try {
      return command.call();
    } catch (RuntimeException failure) {
      throw failure;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    } finally {
      out.flush();
    }
  }
}
