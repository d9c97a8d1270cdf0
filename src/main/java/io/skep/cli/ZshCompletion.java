package io.skep.cli;

import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates zsh completion, because picocli's cannot be autoloaded and has no descriptions. */
final class ZshCompletion {
  private ZshCompletion() {}

  /** Returns a script that works both from {@code fpath} and when it is sourced. */
  static String script(CommandSpec skep) {
    StringBuilder text = new StringBuilder("#compdef skep\n");
    addFunction(text, skep);
    return text
        + "if [[ $funcstack[1] == _skep ]]; then _skep \"$@\"; else compdef _skep skep; fi\n";
  }

  private static void addFunction(StringBuilder text, CommandSpec command) {
    String function = "_" + command.qualifiedName("_");
    text.append(function)
        .append("() {\n  local curcontext=$curcontext state line\n  _arguments -C");
    for (OptionSpec option : command.options()) {
      for (String name : option.names()) {
        text.append(" \\\n    ").append(quoted(option(name, option)));
      }
    }
    if (command.subcommands().isEmpty()) {
      command
          .positionalParameters()
          .forEach(
              it -> text.append(' ').append(quoted((it.isMultiValue() ? "*" : "") + value(it))));
      text.append("\n}\n");
      return;
    }
    text.append(
        " '(-):command:->command' '(-)*::argument:->argument' && return\n  local -a names=(\n");
    command
        .subcommands()
        .forEach(
            (name, subcommand) ->
                text.append("    ")
                    .append(
                        quoted(
                            name
                                + ":"
                                + summary(
                                    subcommand.getCommandSpec().usageMessage().description())))
                    .append('\n'));
    text.append(
        """
          )
          case $state in
            command) _describe command names ;;
            argument) (( $+functions[%1$s_$words[1]] )) && %1$s_$words[1] ;;
          esac
        }
        """
            .formatted(function));
    command
        .subcommands()
        .values()
        .forEach(subcommand -> addFunction(text, subcommand.getCommandSpec()));
  }

  private static String option(String name, OptionSpec option) {
    boolean hasValue = option.arity().min() > 0;
    return "%s%s%s[%s]%s"
        .formatted(
            option.isMultiValue() ? "*" : "",
            name,
            hasValue && name.startsWith("--") ? "=" : "",
            escaped(summary(option.description())),
            hasValue ? value(option) : "");
  }

  private static String value(ArgSpec argument) {
    String label = argument.paramLabel();
    return ":"
        + escaped(label)
        + (label.matches(".*(FILE|DIR|PATH).*")
            ? ":_files"
            : ":_guard \"^-*\" \"" + escaped(label) + "\"");
  }

  private static String summary(String[] description) {
    return String.join(" ", description).split("\\.( |$)|; | \\(default", -1)[0];
  }

  private static String escaped(String text) {
    return text.replaceAll("[\\[\\]:\\\\]", "\\\\$0");
  }

  private static String quoted(String text) {
    return "'" + text.replace("'", "'\\''") + "'";
  }
}
