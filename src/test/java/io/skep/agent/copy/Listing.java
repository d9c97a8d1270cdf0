package io.skep.agent.copy;

import io.skep.testbed.Ran;
import java.nio.file.Path;
import java.util.List;

/** Describes a tree with the system's own programs, which share no code with the copier. */
public final class Listing {
  /** Prints all but extended attributes; an inode is shown as the line of its first name. */
  public static final String SCRIPT =
      """
      export LC_ALL=C
      find . -type d -printf '%p|d %m %U:%G %T@\\t0\\n' \
        -o -printf '%p|%y %m %U:%G %T@ %s %n %l\\t%i\\n' | sort |
        awk -F '\\t' '!($2 in first) { first[$2] = NR } { print $1, first[$2] }'
      find . -type f -size -64M -exec sha256sum {} + | sort
      find . \\( -type b -o -type c \\) -exec stat -c '%n %t:%T' {} + | sort
      """;

  private Listing() {}

  public static String of(Path root) {
    return run(root, SCRIPT);
  }

  /** Runs a script in a directory, and returns its output. */
  public static String run(Path directory, String script) {
    ProcessBuilder shell = new ProcessBuilder(List.of("bash", "-ec", script));
    return Ran.of(shell.directory(directory.toFile())).orThrow();
  }
}
