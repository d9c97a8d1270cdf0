package io.skep.agent.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Predicate;

/**
 * Saves the values that sysctls had before Skep changed them, so that a node can restore them when
 * it leaves the swarm. Like the sysctls, they survive a restart of Skep but no reboot.
 */
public final class HostSysctls {
  private HostSysctls() {}

  /** Returns the file of {@code PATH VALUE} lines. Like sysctls, it is per network namespace. */
  public static Path savedValuesFile() {
    try {
      Object namespace = Files.getAttribute(Path.of("/proc/thread-self/ns/net"), "unix:ino");
      return Path.of("/run/skep-parameters." + namespace);
    } catch (IOException e) {
      return Path.of("/run/skep-parameters");
    }
  }

  /** Returns a sysctl's current value; empty if the kernel does not have it. */
  public static String value(String file) {
    return String.join("", lines(Path.of(file))).strip();
  }

  /** Sets a sysctl. Does nothing if it does not exist, as when its interface has been removed. */
  public static void write(String file, String value) throws IOException {
    try {
      Files.writeString(Path.of(file), value, StandardOpenOption.WRITE);
    } catch (IOException e) {
      if (Files.exists(Path.of(file))) {
        throw e;
      }
    }
  }

  /** Restores the sysctls whose paths match the filter, and discards all saved values. */
  public static void restore(Predicate<String> filter) throws IOException {
    for (String line : savedLines()) {
      String[] fields = line.split(" ", 2);
      if (fields.length == 2 && !fields[1].isEmpty() && filter.test(fields[0])) {
        write(fields[0], fields[1]);
      }
    }
    Files.deleteIfExists(savedValuesFile());
  }

  static List<String> savedLines() {
    return lines(savedValuesFile());
  }

  /** Saves a sysctl's current value, unless one is already saved. */
  public static void saveOriginal(String file) throws IOException {
    saveOriginal(file, value(file));
  }

  static void saveOriginal(String file, String value) throws IOException {
    if (savedLines().stream().noneMatch(line -> line.startsWith(file + " "))) {
      String line = file + " " + value + "\n";
      Files.writeString(
          savedValuesFile(), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
  }

  /** Reads a file; returns no lines if that fails, as for an interface that has been removed. */
  static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      return List.of();
    }
  }
}
