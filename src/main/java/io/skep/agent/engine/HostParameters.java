package io.skep.agent.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Predicate;

/**
 * Remembers the values that kernel parameters had before the swarm changed them, so that a node can
 * restore them when it leaves. Like the parameters, the record outlives the daemon but no reboot.
 */
public final class HostParameters {
  private HostParameters() {}

  /**
   * Returns the file with one line for each parameter: its file, a space and its earlier value.
   * Each network namespace has its own, as it has its own parameters.
   */
  public static Path record() {
    try {
      Object namespace = Files.getAttribute(Path.of("/proc/thread-self/ns/net"), "unix:ino");
      return Path.of("/run/skep-parameters." + namespace);
    } catch (IOException e) {
      return Path.of("/run/skep-parameters");
    }
  }

  /** Returns the present value; empty if the kernel does not have the parameter. */
  public static String value(String file) {
    return String.join("", lines(Path.of(file))).strip();
  }

  /** Sets a parameter, unless the kernel lacks it, as that of a device which has gone. */
  public static void write(String file, String value) throws IOException {
    try {
      Files.writeString(Path.of(file), value, StandardOpenOption.WRITE);
    } catch (IOException e) {
      if (Files.exists(Path.of(file))) {
        throw e;
      }
    }
  }

  /** Gives the chosen parameters their earlier values, and forgets all. */
  public static void restore(Predicate<String> chosen) throws IOException {
    for (String line : remembered()) {
      String[] words = line.split(" ", 2);
      if (words.length == 2 && !words[1].isEmpty() && chosen.test(words[0])) {
        write(words[0], words[1]);
      }
    }
    Files.deleteIfExists(record());
  }

  /** Returns the lines of the record. */
  static List<String> remembered() {
    return lines(record());
  }

  /** Notes the present value, unless an earlier one is known. */
  public static void remember(String file) throws IOException {
    remember(file, value(file));
  }

  /** Notes the value that a parameter has without the swarm, unless one is known. */
  static void remember(String file, String value) throws IOException {
    if (remembered().stream().noneMatch(line -> line.startsWith(file + " "))) {
      String line = file + " " + value + "\n";
      Files.writeString(record(), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
  }

  /** Returns no lines for a file that is not there, such as that of a device which has gone. */
  static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      return List.of();
    }
  }
}
