package io.skep.docs;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Checks that the commands and options of {@code skep} that a page shows exist. */
final class CommandLines {
  /** Blocks in other languages hold output, diagrams or files. */
  private static final Set<String> SHELL = Set.of("", "sh", "bash", "shell", "console");

  private static final Pattern PROMPT = Pattern.compile("\\s*[\\w@:~.-]*[$#] (.*)");

  /** Matches skep where a shell expects a command, so not in {@code systemctl restart skep}. */
  private static final Pattern CALL =
      Pattern.compile(
          "(?:^|[|;&(])\\s*(?:(?:\\$|sudo|exec|time|env|do|then|until|while|if|ssh \\S+|\\w+=\\S*)"
              + "\\s+)*(\\./|/usr/bin/)?skep +([^|;&()<>]*)");

  private final CommandSpec skep = Commands.all();

  List<String> faults(Page page) {
    List<Page.Piece> lines = new ArrayList<>(page.spans());
    page.blocks().stream()
        .filter(block -> SHELL.contains(block.language()))
        .forEach(block -> lines.addAll(typed(block)));
    List<String> faults = new ArrayList<>();
    for (Page.Piece line : lines) {
      String bare =
          line.text().replaceAll("'[^']*'|\"(?!\\$\\()[^\"]*\"", "TEXT").replaceAll("(^| )#.*", "");
      for (MatchResult call : CALL.matcher(bare).results().toList()) {
        List<String> words = List.of(call.group(2).replaceAll("[\\[\\]]", "").strip().split(" +"));
        fault(words, "./".equals(call.group(1)))
            .ifPresent(fault -> faults.add(page.fault(line.line(), fault)));
      }
    }
    return faults;
  }

  /** Returns the lines that a user types, with their continuation lines and without output. */
  private static List<Page.Piece> typed(Page.Block block) {
    boolean hasOutput =
        block.language().equals("console")
            || block.lines().stream().anyMatch(line -> line.strip().startsWith("$ "));
    List<Page.Piece> typed = new ArrayList<>();
    int next = 0;
    while (next < block.lines().size()) {
      int number = block.line() + next;
      String line = block.lines().get(next++);
      while (line.endsWith("\\") && next < block.lines().size()) {
        line = line.substring(0, line.length() - 1) + block.lines().get(next++);
      }
      Matcher prompt = PROMPT.matcher(line);
      if (!hasOutput) {
        typed.add(new Page.Piece(number, line));
      } else if (prompt.matches()) {
        typed.add(new Page.Piece(number, prompt.group(1)));
      }
    }
    return typed;
  }

  /** Says what does not exist among the words after {@code skep}. */
  Optional<String> fault(List<String> words, boolean inCheckout) {
    String first = words.getFirst();
    if (isName(first) && !skep.subcommands().containsKey(first) && Commands.launcherKnows(first)) {
      return inCheckout
          ? Optional.empty()
          : Optional.of("skep " + first + " needs a checkout; write ./skep " + first);
    }
    return fault(skep, words);
  }

  private static Optional<String> fault(CommandSpec command, List<String> words) {
    if (words.isEmpty() || words.getFirst().equals("--")) {
      return Optional.empty();
    }
    String word = words.getFirst();
    List<String> rest = words.subList(1, words.size());
    if (word.matches("--?[a-zA-Z].*")) {
      String name = word.replaceFirst("[=,.].*", "");
      OptionSpec option = command.optionsMap().get(name);
      if (option == null) {
        return Optional.of(command.qualifiedName() + " has no option " + name);
      }
      boolean valueFollows = option.arity().min() > 0 && !word.contains("=") && !rest.isEmpty();
      boolean skips = valueFollows && !rest.getFirst().startsWith("--");
      return fault(command, skips ? rest.subList(1, rest.size()) : rest);
    }
    if (command.subcommands().containsKey(word)) {
      return fault(command.subcommands().get(word).getCommandSpec(), rest);
    }
    if (!command.subcommands().isEmpty() && command.positionalParameters().isEmpty()) {
      // Anything but a name is a placeholder, after which the command is unknown.
      return Optional.of(command.qualifiedName() + " has no command " + word)
          .filter(fault -> isName(word));
    }
    return command.parser().stopAtPositional() ? Optional.empty() : fault(command, rest);
  }

  private static boolean isName(String word) {
    return word.matches("[a-z][a-z-]*");
  }
}
