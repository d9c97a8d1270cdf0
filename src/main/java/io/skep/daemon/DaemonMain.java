package io.skep.daemon;

import io.skep.cli.client.CommandFailed;
import io.skep.cli.output.Terminal;
import io.skep.node.StartupException;
import picocli.CommandLine;

/** The main class of the daemon, and of the commands that read its data while it is stopped. */
public final class DaemonMain {
  private DaemonMain() {}

  /** Exits 0 after a clean stop; 1 on bad usage, a failed start or a refused command. */
  public static void main(String[] arguments) {
    System.exit(commandLine().execute(arguments));
  }

  /** Returns the commands that run locally, as opposed to the clients of the API. */
  public static CommandLine commandLine() {
    CommandLine line = new CommandLine(new SkepCommand());
    line.setParameterExceptionHandler(
        (usageError, args) -> {
          String name = usageError.getCommandLine().getCommandSpec().qualifiedName();
          line.getErr().println("skep: " + usageError.getMessage() + " (see " + name + " --help)");
          return 1;
        });
    line.setExecutionExceptionHandler(
        (failure, command, parsed) -> {
          if (failure instanceof StartupException || failure instanceof CommandFailed) {
            ("skep: " + failure.getMessage()).lines().forEach(command.getErr()::println);
            return 1;
          }
          throw failure;
        });
    return line.setExecutionStrategy(Terminal::run); // escapes control characters in the output
  }

  @CommandLine.Command(
      name = "skep",
      subcommands = {
        DaemonCommand.class,
        JournalCommand.class,
        RestoreCommand.class,
        ConfigCommand.class
      })
  private static final class SkepCommand {}
}
