package io.skep.testbed;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Docker Compose and a Docker CLI with {@code stack config}, from conda-forge. */
public final class ComposeTools {
  private static final Path PREFIX = Path.of("target/compose-tools").toAbsolutePath();

  private ComposeTools() {}

  /**
   * Returns the directory with {@code docker} and {@code docker-compose}, and installs them if they
   * are missing. Skips the test if there is no micromamba for that.
   */
  public static Path directory() {
    if (!Files.exists(PREFIX.resolve("complete"))
        || !Files.exists(PREFIX.resolve("bin/docker-buildx"))) {
      assumeTrue(Ran.isOnPath("micromamba"), "Docker Compose needs micromamba");
      Ran.of(Duration.ofMinutes(10), List.of(".ci/compose-tools", PREFIX.toString())).orThrow();
    }
    return PREFIX.resolve("bin");
  }

  /** Returns this JVM's {@code PATH} with the tools in front. */
  public static String path() {
    return directory() + File.pathSeparator + System.getenv("PATH");
  }

  /** Gives a command that {@link #path}, and returns it. */
  public static ProcessBuilder onPath(ProcessBuilder command) {
    command.environment().put("PATH", path());
    return command;
  }
}
