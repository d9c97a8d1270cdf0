package io.skep.cli.hosts;

import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/** Runs another skep command in this process, as a step of the current command. */
final class Subcommand {
  private Subcommand() {}

  /** Returns the command's exit code, or throws its {@code CommandFailed}. */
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
