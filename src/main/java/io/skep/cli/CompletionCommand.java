package io.skep.cli;

import io.skep.cli.client.CommandFailed;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep completion}: prints the completion script for bash or zsh. */
@Command(
    name = "completion",
    description = {
      "Print the completion script for a shell. The Debian package installs both.",
      "  source <(skep completion zsh)"
    })
public final class CompletionCommand implements Runnable {
  @Parameters(paramLabel = "SHELL", description = "bash or zsh")
  String shell = "";

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "show this help")
  boolean help;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    spec.commandLine().getOut().print(script(shell, Main.commandLine()));
  }

  /** Returns the script. Commands that are not defined in picocli are completed by name only. */
  public static String script(String shell, CommandLine skep) {
    CommandList.addPlaceholders(skep);
    return switch (shell) {
      case "bash" -> AutoComplete.bash("skep", skep);
      case "zsh" -> ZshCompletion.script(skep.getCommandSpec());
      default -> throw new CommandFailed("shell: " + shell + " (expected: bash or zsh)");
    };
  }
}
