package io.skep.cli;

import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.Arguments;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.NameHints;
import io.skep.cli.output.Terminal;
import io.skep.model.Spelling;
import io.skep.model.display.PlainText;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The entry point of the {@code skep} command: parses arguments and reports errors. */
@Command(
    name = "skep",
    description = {
      "Inspect and operate a Skep swarm.",
      "Use the docker command to manage services, nodes, networks, secrets and configs."
    },
    versionProvider = OwnVersion.class,
    customSynopsis = "skep [OPTIONS] COMMAND",
    optionListHeading = "%nOptions:%n",
    footer = {
      "",
      "A command that changes or removes something asks first when you type it.",
      "--dry-run only shows the change, and --yes skips the question.",
      "Run 'skep help COMMAND' for more about a command."
    })
public final class Main {

  private static final int EXIT_FAILURE = 1;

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

  public static void main(String[] arguments) {
    // In skep run, an @file argument belongs to the user's command, so don't expand it.
    boolean isRun = subcommand(arguments).equals("run");
    int status =
        commandLineFor(arguments)
            .setExpandAtFiles(!isRun)
            .execute(Arguments.repairEncoding(arguments));
    if (status == 0 && Terminal.hasLostOutput()) {
      System.err.println(
          "skep: the standard output could not be written in full; is the disk full?");
      status = EXIT_FAILURE;
    }
    System.exit(status);
  }

  /** Builds a parser with only the named command, because reading all annotations is slow. */
  static CommandLine commandLineFor(String... arguments) {
    String name = subcommand(arguments);
    boolean noGlobalHelp =
        Stream.of(arguments)
            .takeWhile(word -> !word.equals(name))
            .noneMatch(word -> word.matches("-h|--help"));
    var chosen = CommandList.ALL.stream().filter(command -> command.name().equals(name)).toList();
    return commandLine(noGlobalHelp && !chosen.isEmpty() ? chosen : CommandList.ALL);
  }

  private static String subcommand(String[] arguments) {
    int next = 0;
    while (next < arguments.length && arguments[next].startsWith("-")) {
      next += arguments[next].matches("-H|--host|-c|--context") ? 2 : 1;
    }
    return next < arguments.length ? arguments[next] : "";
  }

  /** Passes on --host and --context given before the subcommand, which docker allows too. */
  private @Nullable String globalOptionValue(ArgSpec argument) {
    return switch (argument instanceof OptionSpec option ? option.longestName() : "") {
      case "--host" -> host;
      case "--context" -> context;
      default -> null;
    };
  }

  /** Returns a parser with all commands that are API clients. */
  public static CommandLine commandLine() {
    return commandLine(CommandList.ALL);
  }

  private static CommandLine commandLine(List<CommandList.Entry> commands) {
    Main main = new Main();
    CommandLine skep = new CommandLine(main);
    for (CommandList.Entry command : commands) {
      if (command.type() != null) { // null if another program runs the command
        skep.addSubcommand(command.name(), command.type());
      }
    }
    UsageMessageSpec usage = skep.getCommandSpec().usageMessage();
    usage.sectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
    usage.sectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST);
    usage
        .sectionMap()
        .put(UsageMessageSpec.SECTION_KEY_PARAMETER_LIST, _ -> CommandList.helpSection());
    // "skep at TIME COMMAND..." runs another command, so stop parsing options at TIME.
    Optional.ofNullable(skep.getSubcommands().get("at"))
        .ifPresent(at -> at.setStopAtPositional(true));
    return skep.setDefaultValueProvider(main::globalOptionValue)
        .setUsageHelpLongOptionsMaxWidth(30)
        .setExecutionExceptionHandler(Main::onFailure)
        .setParameterExceptionHandler(Main::onUsageError)
        .setExecutionStrategy(Main::run);
  }

  private static int run(CommandLine.ParseResult parsed) {
    // With --help, picocli accepts any word, so check for an unknown command here.
    if (!parsed.hasSubcommand()
        && parsed.unmatched().stream()
            .limit(1)
            .anyMatch(
                word ->
                    !word.equals("help")
                        && CommandList.ALL.stream().noneMatch(it -> it.name().equals(word)))) {
      throw new UnmatchedArgumentException(parsed.commandSpec().commandLine(), parsed.unmatched());
    }
    boolean wantsHelpOrVersion = parsed.isUsageHelpRequested() || parsed.isVersionHelpRequested();
    if (!parsed.hasSubcommand() && !wantsHelpOrVersion) {
      parsed.commandSpec().commandLine().usage(System.out);
      return 0;
    }
    requireDashesBeforeHelp(parsed.subcommand());
    return Terminal.run(parsed);
  }

  /** Refuses {@code skep run db psql -h db}, which would print Skep's help and exit with 0. */
  private static void requireDashesBeforeHelp(CommandLine.@Nullable ParseResult command) {
    if (command != null
        && command.commandSpec().name().equals("run")
        && command.isUsageHelpRequested()
        && command.hasMatchedPositional(1)) {
      throw new ParameterException(
          command.commandSpec().commandLine(), "put -- before a command that has options");
    }
  }

  private static int onFailure(Exception e, CommandLine command, CommandLine.ParseResult parsed)
      throws Exception {
    if (!(e instanceof CommandFailed failure)) {
      throw e;
    }
    for (CommandSpec mixin : command.getCommandSpec().mixins().values()) {
      if (mixin.userObject() instanceof ApiClientOptions options) {
        return printError(command, NameHints.messageWithHint(failure, options));
      }
    }
    return printError(command, String.valueOf(failure.getMessage()));
  }

  private static int onUsageError(ParameterException e, String[] arguments) {
    CommandLine command = e.getCommandLine();
    String name = command.getCommandSpec().qualifiedName();
    return printError(command, usageMessage(e) + " (see '" + name + " --help')");
  }

  private static String usageMessage(ParameterException e) {
    if (e instanceof UnmatchedArgumentException unknown && !unknown.getUnmatched().isEmpty()) {
      List<String> candidates = suggestions(unknown);
      return "unknown command or option '"
          + unknown.getUnmatched().getFirst()
          + "'"
          + (candidates.isEmpty() ? "" : ", did you mean '" + candidates.getFirst() + "'?");
    }
    return String.valueOf(e.getMessage()).lines().findFirst().orElse("wrong arguments");
  }

  private static List<String> suggestions(UnmatchedArgumentException unknown) {
    CommandLine command = unknown.getCommandLine();
    String word = unknown.getUnmatched().getFirst();
    if (word.matches("-f|--file(=.*)?")
        && command.getCommandSpec().findOption("--compose-file") != null) {
      return List.of("-c"); // docker compose has -f where docker stack deploy has -c.
    }
    if (word.startsWith("--")) {
      return Spelling.suggest(word.split("=", 2)[0], optionNames(command.getCommandSpec()))
          .map(List::of)
          .orElseGet(unknown::getSuggestions);
    }
    if (command.getParent() != null || word.startsWith("-")) {
      return unknown.getSuggestions();
    }
    // Avoid picocli's suggestions, which are too loose: it offers "restore" for "reset".
    List<String> names = CommandList.ALL.stream().map(CommandList.Entry::name).toList();
    return CommandList.equivalentCommand(word)
        .or(() -> Spelling.suggest(word, names))
        .or(() -> names.stream().filter(name -> name.startsWith(word)).findFirst())
        .stream()
        .toList();
  }

  private static List<String> optionNames(CommandSpec command) {
    return Stream.of(command.optionsMap(), command.negatedOptionsMap())
        .flatMap(options -> options.keySet().stream())
        .toList();
  }

  private static int printError(CommandLine command, String message) {
    PrintWriter err = command.getErr();
    err.println("skep: " + PlainText.line(message));
    err.flush();
    return EXIT_FAILURE;
  }
}
