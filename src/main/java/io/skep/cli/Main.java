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
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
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

  /** The subcommands by name, in the order of the help. */
  private static final List<Map.Entry<String, Class<?>>> COMMANDS =
      List.of(
          Map.entry("ui", UiCommand.class),
          Map.entry("ps", PsCommand.class),
          Map.entry("run", RunCommand.class),
          Map.entry("log", LogCommand.class),
          Map.entry("why", WhyCommand.class),
          Map.entry("explain", ExplainCommand.class),
          Map.entry("plan", PlanCommand.class),
          Map.entry("at", AtCommand.class),
          Map.entry("history", HistoryCommand.class),
          Map.entry("timeline", TimelineCommand.class),
          Map.entry("diff", DiffCommand.class),
          Map.entry("what-if", WhatIfCommand.class),
          Map.entry("undo", UndoCommand.class),
          Map.entry("deploy", DeployCommand.class),
          Map.entry("deployment", DeploymentCommands.class),
          Map.entry("output", OutputCommand.class),
          Map.entry("retention", RetentionCommand.class),
          Map.entry("revisions", RevisionsCommand.class),
          Map.entry("rollback", RollbackCommand.class),
          Map.entry("export", ExportCommand.class),
          Map.entry("verify", VerifyCommand.class),
          Map.entry("subscription", SubscriptionCommand.class),
          Map.entry("stats", StatsCommand.class),
          Map.entry("promote", PromoteCommand.class),
          Map.entry("rebalance", RebalanceCommand.class),
          Map.entry("drain", DrainCommand.class),
          Map.entry("data", DataCommands.class),
          Map.entry("volume", VolumeCommands.class),
          Map.entry("access", AccessCommand.class),
          Map.entry("token", TokenCommand.class),
          Map.entry("context", ContextCommand.class),
          Map.entry("move", MoveCommand.class),
          Map.entry("health", HealthCommand.class),
          Map.entry("doctor", DoctorCommand.class),
          Map.entry("backup", BackupCommand.class),
          Map.entry("upgrade", UpgradeCommand.class),
          Map.entry("migrate", MigrateCommands.class),
          Map.entry("import-swarm", ImportSwarmCommand.class),
          Map.entry("net", NetCommand.class),
          Map.entry("version", VersionCommand.class),
          Map.entry("api", ApiCommand.class));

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
    System.exit(
        commandLineFor(arguments)
            .setExpandAtFiles(!isRun)
            .execute(isRun ? Arguments.repaired(arguments) : arguments));
  }

  /** Reading the annotations of all commands would take longer than most commands do. */
  static CommandLine commandLineFor(String... arguments) {
    String name = subcommand(arguments);
    boolean isPlain =
        Stream.of(arguments)
            .takeWhile(word -> !word.equals(name))
            .noneMatch(word -> word.matches("-h|--help"));
    var chosen = COMMANDS.stream().filter(command -> command.getKey().equals(name)).toList();
    return commandLine(isPlain && !chosen.isEmpty() ? chosen : COMMANDS);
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
    return commandLine(COMMANDS);
  }

  private static CommandLine commandLine(List<Map.Entry<String, Class<?>>> commands) {
    Main main = new Main();
    CommandLine skep = new CommandLine(main);
    commands.forEach(command -> skep.addSubcommand(command.getKey(), command.getValue()));
    // What follows the moment belongs to another command.
    Optional.ofNullable(skep.getSubcommands().get("at"))
        .ifPresent(at -> at.setStopAtPositional(true));
    return skep.setDefaultValueProvider(main::inherited)
        .setUsageHelpLongOptionsMaxWidth(30)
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
