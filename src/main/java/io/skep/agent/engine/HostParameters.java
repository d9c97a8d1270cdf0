package io.skep.agent.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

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

  /** Returns the lines of the record. */
  static List<String> remembered() {
    return lines(record());
  }

  /** Notes the present value, unless an earlier one is known. */
  static void remember(String file) throws IOException {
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
