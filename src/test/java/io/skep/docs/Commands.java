package io.skep.docs;

import io.skep.cli.Main;
import io.skep.daemon.DaemonMain;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The commands of an installed Skep: those of picocli, and those of the shell launcher. */
final class Commands {
  /** The commands that the launcher runs itself. */
  static final List<String> OF_LAUNCHER =
      List.of("quickstart", "stop", "docker-socket", "help", "make-caches", "command-line");

  private static final Pattern USAGE =
      Pattern.compile("(?s)quickstart_usage\\(\\) \\{\\s*cat <<'?EOF'?\\n(.*?)\\nEOF\\n");

  private Commands() {}

  /** Returns the command {@code skep} with the subcommands that are written in Java. */
  static CommandSpec ofPicocli() {
    CommandLine skep = Main.commandLine();
    DaemonMain.commandLine().getSubcommands().forEach(skep::addSubcommand);
    return skep.getCommandSpec();
  }

  /** Returns the same with the launcher's commands, of which only the options are known. */
  static CommandSpec all() {
    CommandSpec skep = ofPicocli();
    List<String> ofQuickstart =
        Pattern.compile("--[a-z][a-z-]*")
            .matcher(quickstartUsage())
            .results()
            .map(option -> option.group())
            .distinct()
            .toList();
    for (String name : OF_LAUNCHER) {
      CommandSpec command = CommandSpec.create();
      command.addPositional(PositionalParamSpec.builder().arity("0..*").build());
      List<String> options =
          switch (name) {
            case "quickstart", "stop" -> ofQuickstart;
            case "docker-socket" -> List.of("--dry-run", "--yes");
            case "command-line" -> List.of("--data-dir");
            default -> List.of();
          };
      Stream.concat(options.stream(), Stream.of("--help", "-h"))
          .distinct()
          .forEach(option -> command.addOption(OptionSpec.builder(option).build()));
      CommandLine shared = skep.subcommands().get(name);
      if (shared == null) {
        skep.addSubcommand(name, command);
      } else {
        // With a name, the launcher passes "stop" on.
        command.options().stream()
            .filter(option -> shared.getCommandSpec().findOption(option.longestName()) == null)
            .forEach(option -> shared.getCommandSpec().addOption(option.toBuilder().build()));
      }
    }
    return skep;
  }

  /** Returns a command and all commands below it, each before its own subcommands. */
  static Stream<CommandSpec> tree(CommandSpec command) {
    return Stream.concat(
        Stream.of(command),
        command.subcommands().values().stream()
            .distinct()
            .flatMap(below -> tree(below.getCommandSpec())));
  }

  /** Returns what {@code skep quickstart --help} prints. */
  static String quickstartUsage() {
    Path script = Path.of("deploy/launcher/quickstart.sh");
    Matcher usage = USAGE.matcher(Sources.read(script));
    if (!usage.find()) {
      throw new AssertionError(script + ": expected a here-document in quickstart_usage()");
    }
    return usage.group(1);
  }

  /** Whether a script of the launcher has a case for this command. */
  static boolean launcherKnows(String name) {
    String label = "(?m)^ *(?:[\\w*-]+ \\| )*(" + Pattern.quote(name) + ")(?: \\| [\\w*-]+)*\\)";
    return !Sources.find(label, Sources.files("skep", "deploy", ".ci")).isEmpty();
  }
}
