package io.skep.releases;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Lists the commands of the version on the class path, with the ways in which they can be called.
 */
final class Flags {
  private static final int MOST_ARGUMENTS = 3;

  private Flags() {}

  static SortedSet<String> all() throws ReflectiveOperationException {
    SortedSet<String> lines = new TreeSet<>();
    Method skep = AnyVersion.type("cli.Main").getDeclaredMethod("commandLine");
    skep.setAccessible(true);
    add(((CommandLine) skep.invoke(null)).getCommandSpec(), lines);
    add(spec(AnyVersion.type("daemon.DaemonMain$SkepCommand", "app.Main$SkepCommand")), lines);
    return lines;
  }

  private static CommandSpec spec(Class<?> command) throws ReflectiveOperationException {
    Constructor<?> constructor = command.getDeclaredConstructor();
    constructor.setAccessible(true);
    return new CommandLine(constructor.newInstance()).getCommandSpec();
  }

  private static void add(CommandSpec command, SortedSet<String> lines) {
    String name = command.qualifiedName();
    int least = 0;
    long most = 0;
    for (PositionalParamSpec each : command.positionalParameters()) {
      least += each.arity().min();
      most += each.isMultiValue() ? MOST_ARGUMENTS : each.arity().max();
    }
    for (int count = least; count <= Math.max(least, Math.min(most, MOST_ARGUMENTS)); count++) {
      lines.add(name + " ARGUMENT".repeat(count));
    }
    if (command.options().stream().noneMatch(OptionSpec::required)) {
      lines.add(name + " (needs no option)");
    }
    for (OptionSpec option : command.options()) {
      for (String flag : option.names()) {
        if (option.arity().min() == 0) {
          lines.add(name + " " + flag);
        }
        if (option.arity().max() > 0) {
          lines.add(name + " " + flag + " VALUE");
        }
      }
    }
    command.subcommands().values().forEach(below -> add(below.getCommandSpec(), lines));
  }
}
