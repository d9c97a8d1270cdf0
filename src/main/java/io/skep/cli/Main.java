package io.skep.cli;

import io.skep.cli.access.AccessCommand;
import io.skep.cli.access.ContextCommand;
import io.skep.cli.audit.AtCommand;
import io.skep.cli.audit.DiffCommand;
import io.skep.cli.audit.ExportCommand;
import io.skep.cli.audit.HistoryCommand;
import io.skep.cli.audit.LogCommand;
import io.skep.cli.audit.OutputCommand;
import io.skep.cli.audit.RetentionCommand;
import io.skep.cli.audit.StatsCommand;
import io.skep.cli.audit.TimelineCommand;
import io.skep.cli.audit.UndoCommand;
import io.skep.cli.audit.VerifyCommand;
import io.skep.cli.audit.WhyCommand;
import io.skep.cli.backup.BackupCommand;
import io.skep.cli.client.Arguments;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.deploy.DeployCommand;
import io.skep.cli.deploy.DeploymentCommands;
import io.skep.cli.doctor.DoctorCommand;
import io.skep.cli.doctor.HealthCommand;
import io.skep.cli.migration.ImportSwarmCommand;
import io.skep.cli.migration.MigrateCommands;
import io.skep.cli.move.DataCommands;
import io.skep.cli.network.NetCommand;
import io.skep.cli.output.Terminal;
import io.skep.cli.run.RunCommand;
import io.skep.cli.service.DrainCommand;
import io.skep.cli.service.ExplainCommand;
import io.skep.cli.service.MoveCommand;
import io.skep.cli.service.PlanCommand;
import io.skep.cli.service.PromoteCommand;
import io.skep.cli.service.PsCommand;
import io.skep.cli.service.RebalanceCommand;
import io.skep.cli.service.RevisionsCommand;
import io.skep.cli.service.RollbackCommand;
import io.skep.cli.subscription.SubscriptionCommand;
import io.skep.cli.swarm.TokenCommand;
import io.skep.cli.swarm.UpgradeCommand;
import io.skep.cli.volume.VolumeCommands;
import io.skep.cli.whatif.WhatIfCommand;
import io.skep.model.display.PlainText;
import java.io.PrintWriter;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The {@code skep} command. */
@Command(
    name = "skep",
    description = {
      "Inspect and operate a Skep swarm.",
      "Use the docker command to manage services, nodes, networks, secrets and configs."
    },
    versionProvider = OwnVersion.class,
    subcommands = {
      UiCommand.class,
      PsCommand.class,
      RunCommand.class,
      LogCommand.class,
      WhyCommand.class,
      ExplainCommand.class,
      PlanCommand.class,
      AtCommand.class,
      HistoryCommand.class,
      TimelineCommand.class,
      DiffCommand.class,
      WhatIfCommand.class,
      UndoCommand.class,
      DeployCommand.class,
      DeploymentCommands.class,
      OutputCommand.class,
      RetentionCommand.class,
      RevisionsCommand.class,
      RollbackCommand.class,
      ExportCommand.class,
      VerifyCommand.class,
      SubscriptionCommand.class,
      StatsCommand.class,
      PromoteCommand.class,
      RebalanceCommand.class,
      DrainCommand.class,
      DataCommands.class,
      VolumeCommands.class,
      AccessCommand.class,
      TokenCommand.class,
      ContextCommand.class,
      MoveCommand.class,
      HealthCommand.class,
      DoctorCommand.class,
      BackupCommand.class,
      UpgradeCommand.class,
      MigrateCommands.class,
      ImportSwarmCommand.class,
      NetCommand.class,
      VersionCommand.class,
      ApiCommand.class,
    },
    footer = {
      "",
      "More commands:",
      "  quickstart  Start a swarm of one node with a sample service.",
      "  stop        Stop the daemon that quickstart started.",
      "  docker-socket\n              Make /run/docker.sock Skep's, or the engine's again.",
      "  daemon      Run the daemon in the foreground.",
      "  journal     Copy the events of a stopped swarm to another journal.",
      "  restore     Create a swarm from a backup or from a past moment.",
      "  config      Check a configuration file.",
      "  help        Show the help of a command.",
    })
public final class Main {

  private static final int FAILED = 1;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "show this help")
  boolean help;

  @Option(
      names = {"-v", "--version"},
      versionHelp = true,
      description = "show this command's version")
  boolean version;

  @Option(
      names = {"-H", "--host"},
      paramLabel = "URI",
      description = "the daemon's address: unix://, tcp:// or ssh://")
  @Nullable String host;

  @Option(
      names = {"-c", "--context"},
      paramLabel = "NAME",
      description = "the Docker context with that address")
  @Nullable String context;

  private Main() {}

  /** Runs one command and ends with its exit code. */
  public static void main(String[] arguments) {
    // In the command of a run, @file is meant for that command.
    boolean isRun = subcommand(arguments).equals("run");
    int exit =
        commandLine()
            .setExpandAtFiles(!isRun)
            .execute(isRun ? Arguments.repaired(arguments) : arguments);
    System.exit(exit);
  }

  private static String subcommand(String[] arguments) {
    int next = 0;
    while (next < arguments.length && arguments[next].startsWith("-")) {
      next += arguments[next].matches("-H|--host|-c|--context") ? 2 : 1;
    }
    return next < arguments.length ? arguments[next] : "";
  }

  /** As with docker, the options that choose the daemon may stand before the subcommand. */
  private @Nullable String inherited(ArgSpec argument) {
    return switch (argument instanceof OptionSpec option ? option.longestName() : "") {
      case "--host" -> host;
      case "--context" -> context;
      default -> null;
    };
  }

  /** Returns all commands that are clients of the API. */
  public static CommandLine commandLine() {
    Main main = new Main();
    CommandLine skep = new CommandLine(main).setDefaultValueProvider(main::inherited);
    // What follows the moment belongs to another command.
    Objects.requireNonNull(skep.getSubcommands().get("at")).setStopAtPositional(true);
    return skep.setUsageHelpLongOptionsMaxWidth(30)
        .setExecutionExceptionHandler(Main::failed)
        .setParameterExceptionHandler(Main::misused)
        .setExecutionStrategy(Main::run);
  }

  private static int run(CommandLine.ParseResult parsed) {
    boolean asked = parsed.isUsageHelpRequested() || parsed.isVersionHelpRequested();
    if (!parsed.hasSubcommand() && !asked) {
      parsed.commandSpec().commandLine().usage(System.out);
      return 0;
    }
    return Terminal.run(parsed);
  }

  private static int failed(Exception e, CommandLine command, CommandLine.ParseResult parsed)
      throws Exception {
    if (!(e instanceof CommandFailed)) {
      throw e;
    }
    return say(command, String.valueOf(e.getMessage()));
  }

  private static int misused(ParameterException e, String[] arguments) {
    CommandLine command = e.getCommandLine();
    String name = command.getCommandSpec().qualifiedName();
    return say(command, words(e) + " (see '" + name + " --help')");
  }

  private static String words(ParameterException e) {
    if (e instanceof UnmatchedArgumentException unknown && !unknown.getUnmatched().isEmpty()) {
      List<String> meant = unknown.getSuggestions();
      return "unknown command or option '"
          + unknown.getUnmatched().getFirst()
          + "'"
          + (meant.isEmpty() ? "" : ", did you mean '" + meant.getFirst() + "'?");
    }
    return String.valueOf(e.getMessage()).lines().findFirst().orElse("wrong arguments");
  }

  private static int say(CommandLine command, String words) {
    PrintWriter err = command.getErr();
    err.println("skep: " + PlainText.line(words));
    err.flush();
    return FAILED;
  }
}
