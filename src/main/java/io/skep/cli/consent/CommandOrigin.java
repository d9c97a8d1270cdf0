package io.skep.cli.consent;

import io.skep.cli.output.Terminal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Detects whether a person typed this command or a script runs it. A script started at a terminal
 * inherits that terminal, and must not block on a prompt that its author has never seen.
 */
final class CommandOrigin {
  private static final Pattern OWN_COMMAND =
      Pattern.compile("(^|[/\\s\\x00])(skep|io\\.skep\\.\\S*Main)[ \\x00]+[-a-z]");

  private CommandOrigin() {}

  /**
   * Whether this command was typed. An interactive shell starts a process group for each line, so
   * the group leader's command line is what was typed: this command, perhaps after sudo, or a
   * script.
   */
  static boolean isTypedByUser() {
    try {
      if (!Files.readSymbolicLink(Path.of("/proc/self/fd/0"))
          .toString()
          .matches("/dev/(pts/|tty|hvc|console).*")) {
        return false;
      }
      ProcessStat leader = ProcessStat.of("self").leader();
      // sudo may run its command in a new process group, on a new terminal.
      while (leader.isChildOf("sudo")) {
        leader = ProcessStat.of(leader.parent()).leader();
      }
      return !leader.isChildOf("sshd")
          && OWN_COMMAND.matcher(read(leader.group(), "cmdline")).find();
    } catch (IOException _) {
      return Terminal.isAttached(); // Without /proc, fall back to checking for a terminal.
    }
  }

  private static String read(String process, String file) throws IOException {
    return Files.readString(Path.of("/proc", process, file), StandardCharsets.ISO_8859_1);
  }

  /** The IDs of a process's parent and group; see proc_pid_stat(5). */
  private record ProcessStat(String parent, String group) {
    static ProcessStat of(String process) throws IOException {
      String line = read(process, "stat");
      String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
      return new ProcessStat(fields[1], fields[2]);
    }

    ProcessStat leader() throws IOException {
      return of(group);
    }

    boolean isChildOf(String program) throws IOException {
      return !parent.equals("0") && read(parent, "comm").startsWith(program);
    }
  }
}
