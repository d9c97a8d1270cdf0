package io.skep.cli.consent;

import io.skep.cli.output.Terminal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Tells a typed command from a line of a script. A script that was started at a terminal passes
 * that terminal on, and must not stop at a question that its author has never seen.
 */
final class Caller {
  private static final Pattern SKEP =
      Pattern.compile("(^|[/\\s\\x00])(skep|io\\.skep\\.\\S*Main)[ \\x00]+[-a-z]");

  private Caller() {}

  /**
   * Whether this command was typed. A shell starts a process group for each line, so the group's
   * leader has what was typed: this command, perhaps after a word such as sudo, or else a script.
   */
  static boolean isPerson() {
    try {
      if (!Files.readSymbolicLink(Path.of("/proc/self/fd/0"))
          .toString()
          .matches("/dev/(pts/|tty|hvc|console).*")) {
        return false;
      }
      Status leader = Status.of("self").leader();
      // sudo may run its command in a group of its own, on a terminal of its own.
      while (leader.isChildOf("sudo")) {
        leader = Status.of(leader.parent()).leader();
      }
      return !leader.isChildOf("sshd") && SKEP.matcher(read(leader.group(), "cmdline")).find();
    } catch (IOException _) {
      return Terminal.isAttached(); // Without /proc, that is all that is known.
    }
  }

  private static String read(String process, String file) throws IOException {
    return Files.readString(Path.of("/proc", process, file), StandardCharsets.ISO_8859_1);
  }

  /** The IDs of a process's parent and group; see proc_pid_stat(5). */
  private record Status(String parent, String group) {
    static Status of(String process) throws IOException {
      String line = read(process, "stat");
      String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
      return new Status(fields[1], fields[2]);
    }

    Status leader() throws IOException {
      return of(group);
    }

    boolean isChildOf(String program) throws IOException {
      return !parent.equals("0") && read(parent, "comm").startsWith(program);
    }
  }
}
