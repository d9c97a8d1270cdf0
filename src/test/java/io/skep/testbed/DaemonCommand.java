package io.skep.testbed;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The command line for the daemon: that of the launcher, with its start-up cache, if the jar is up
 * to date; else one with the compiled classes.
 */
final class DaemonCommand {

  private static final Path JAR = Path.of("target/skep.jar");
  private static final Path CLASSES = Path.of("target/classes");

  private static final Map<String, List<String>> BY_ROLE = new HashMap<>();

  private DaemonCommand() {}

  /** Returns the command line for a daemon that is prepared to be a manager. */
  static List<String> get() {
    return of("manager");
  }

  /** Returns the command line for a value of {@code SKEP_ROLE}. */
  static synchronized List<String> of(String role) {
    return BY_ROLE.computeIfAbsent(role, key -> isJarNewest() ? ofLauncher(key) : ofClasses());
  }

  private static List<String> ofLauncher(String role) {
    ProcessBuilder launcher =
        new ProcessBuilder("./skep", "command-line", "--data-dir", "target/no-data");
    launcher.environment().put("SKEP_ROLE", role);
    launcher.environment().put("SKEP_NO_BUILD", "1");
    launcher.environment().put("JAVA_HOME", System.getProperty("java.home"));
    return Ran.of(launcher).orThrow().lines().toList();
  }

  private static List<String> ofClasses() {
    String tests = System.getProperty("surefire.test.class.path");
    String all = tests == null ? System.getProperty("java.class.path") : tests;
    List<String> product =
        Stream.of(all.split(File.pathSeparator))
            .filter(entry -> !entry.endsWith("test-classes"))
            .toList();
    List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
    command.addAll(List.of("--enable-native-access=ALL-UNNAMED"));
    command.addAll(List.of("--sun-misc-unsafe-memory-access=allow", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-cp", String.join(File.pathSeparator, product)));
    command.addAll(List.of("io.skep.daemon.DaemonMain", "daemon"));
    return List.copyOf(command);
  }

  private static boolean isJarNewest() {
    if (!Files.exists(JAR)) {
      return false;
    }
    long jar = modified(JAR);
    try (Stream<Path> classes = Files.walk(CLASSES)) {
      return classes.filter(Files::isRegularFile).allMatch(file -> modified(file) <= jar);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long modified(Path file) {
    try {
      return Files.getLastModifiedTime(file).toMillis();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
