package io.skep.testbed;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.skep.daemon.settings.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * The settings of all daemons in tests, under those of the test itself. With them, a daemon can
 * stall for four seconds, as on a busy machine, without an election or a node that counts as
 * silent. Classes with {@link RealTimeouts} keep the product's timeouts, and benchmarks all its
 * defaults.
 */
public final class TestSettings implements BeforeAllCallback {
  private static final List<String> PATIENT =
      List.of(
          "skep.raft-journal.election-timeout=8s",
          "skep.leader-wait=30s",
          "skep.nodes.silent=7s",
          "skep.session.manager-silence=7s",
          "skep.gossip.pause=7s",
          "skep.control.connect-timeout=15s",
          "skep.cassandra.request-timeout=8s",
          "skep.cassandra.hold-for=12s");

  /** What tests would otherwise wait out, or spend seconds of CPU time on. */
  private static final List<String> QUICK =
      List.of(
          "skep.practice-writes=0",
          "skep.agent.describe=5s",
          "skep.nodes.hold-first=1s",
          "skep.nodes.hold-most=4s");

  private static volatile List<String> current = List.of();

  @Override
  public void beforeAll(ExtensionContext context) {
    boolean isReal =
        AnnotationSupport.isAnnotated(
            context.getRequiredTestClass().getNestHost(), RealTimeouts.class);
    current = Stream.concat(isReal ? Stream.empty() : PATIENT.stream(), QUICK.stream()).toList();
  }

  /** Returns the settings for a daemon in this JVM, with these lines of the test's own. */
  public static Settings of(String... lines) {
    try {
      Path file = Files.createTempFile("skep", ".conf");
      try {
        return load(file, lines);
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the settings for a part of a daemon that runs on its own. */
  public static Config config() {
    return ConfigFactory.parseString(String.join("\n", current));
  }

  /** Writes the settings to a file, with the test's own lines from line 2 on, and loads it. */
  static Settings load(Path file, String... lines) throws IOException {
    String first = current.isEmpty() ? "skep.practice-writes=0" : String.join(", ", current);
    return Settings.load(Files.writeString(file, first + "\n" + String.join("\n", lines)));
  }

  /**
   * Returns the JVM options for a daemon with this file of settings. They leave out what the file
   * sets, because a system property would override it.
   */
  static List<String> jvmOptions(@Nullable Path file) {
    Config own = read(file);
    return current.stream()
        .filter(setting -> !own.hasPath(setting.split("=")[0]))
        .map(setting -> "-D" + setting)
        .toList();
  }

  private static Config read(@Nullable Path file) {
    try {
      return file == null
          ? ConfigFactory.empty()
          : ConfigFactory.parseFile(file.toFile()).resolve();
    } catch (ConfigException meantForTheDaemon) {
      return ConfigFactory.empty();
    }
  }
}
