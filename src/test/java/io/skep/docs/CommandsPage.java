package io.skep.docs;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Renders picocli's commands for the command reference. */
final class CommandsPage {
  /** The options that the page describes once, for all clients of the API. */
  private static final Set<String> SHARED = Set.of("--host", "--context", "--json");

  private CommandsPage() {}

  /** Returns the table of the top-level commands. */
  static String overview(CommandSpec skep) {
    Markdown page = new Markdown();
    page.table(
        List.of("Command", "Purpose"), sorted(skep).stream().map(CommandsPage::summary).toList());
    return page.toString();
  }

  /** Returns the table of the options that all clients of the API have. */
  static String sharedOptions(CommandSpec skep) {
    Markdown page = new Markdown();
    CommandSpec client = skep.subcommands().get("version").getCommandSpec();
    page.table(
        List.of("Option", "Meaning"), client.options().stream().map(CommandsPage::row).toList());
    return page.toString();
  }

  /** Returns a section for each command and subcommand. */
  static String sections(CommandSpec skep) {
    Markdown page = new Markdown();
    for (CommandSpec top : sorted(skep)) {
      Commands.tree(top).forEach(command -> section(page, command.equals(top) ? 3 : 4, command));
    }
    return page.toString();
  }

  private static List<CommandSpec> sorted(CommandSpec parent) {
    return parent.subcommands().values().stream()
        .map(CommandLine::getCommandSpec)
        .sorted(Comparator.comparing(CommandSpec::name))
        .toList();
  }

  private static List<String> summary(CommandSpec command) {
    String link = "[`%s`](#skep-%s)".formatted(command.name(), command.name());
    String firstSentence = command.usageMessage().description()[0].split("(?<=\\.) ")[0];
    return List.of(link, Markdown.withCode(firstSentence));
  }

  private static void section(Markdown page, int level, CommandSpec command) {
    page.heading(level, command.qualifiedName());
    // An indented line of a description is an example.
    List<String> lines = Arrays.asList(command.usageMessage().description());
    List<String> sentences = lines.stream().filter(line -> !line.startsWith(" ")).toList();
    page.paragraph(Markdown.withCode(String.join(" ", sentences)));
    page.code(synopsis(command));
    page.table(
        List.of("Argument", "Meaning"),
        Stream.concat(command.positionalParameters().stream(), ownOptions(command).stream())
            .map(CommandsPage::row)
            .toList());
    for (String example : lines.stream().filter(line -> line.startsWith(" ")).toList()) {
      page.paragraph("Example: `" + example.strip() + "`");
    }
    String footer = String.join("\n", command.usageMessage().footer()).strip();
    if (!footer.isEmpty()) {
      page.code(footer);
    }
  }

  private static List<OptionSpec> ownOptions(CommandSpec command) {
    boolean isClient =
        command.mixins().values().stream().anyMatch(mixin -> mixin.findOption("--host") != null);
    return command.options().stream()
        .filter(option -> !option.usageHelp() && !option.versionHelp())
        .filter(option -> !isClient || !SHARED.contains(option.longestName()))
        .toList();
  }

  private static String synopsis(CommandSpec command) {
    List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
    if (!command.subcommands().isEmpty() && command.positionalParameters().isEmpty()) {
      return command.qualifiedName() + " COMMAND";
    }
    command.options().stream()
        .filter(OptionSpec::required)
        .forEach(option -> words.add(option.longestName() + " " + option.paramLabel()));
    words.add("[OPTIONS]");
    command.positionalParameters().forEach(parameter -> words.add(synopsis(parameter)));
    return String.join(" ", words);
  }

  private static String synopsis(PositionalParamSpec parameter) {
    String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
    boolean optional = parameter.arity().min() == 0 || parameter.defaultValue() != null;
    return optional ? "[" + label + "]" : label;
  }

  private static List<String> row(ArgSpec argument) {
    String name = argument.paramLabel();
    if (argument instanceof OptionSpec option) {
      List<String> names =
          Arrays.stream(option.names()).sorted(Comparator.comparingInt(String::length)).toList();
      name = String.join("`, `", names) + (option.arity().max() > 0 ? " " + name : "");
      name += option.negatable() ? "`, `--no-" + option.longestName().substring(2) : "";
    }
    return List.of("`" + name + "`", Markdown.withCode(String.join(" ", argument.description())));
  }
}
