package io.skep.testbed;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** A shell script that a test types into, in which {@code skep} and {@code docker} use a daemon. */
public final class ShellSession implements AutoCloseable {
  private final Process process;
  private final Path screen;

  /** Starts the script in the folder. */
  public ShellSession(SkepDaemon daemon, Path folder, String script) throws IOException {
    screen = Files.createTempFile(folder, "screen", "");
    process =
        prepare(daemon, folder, script)
            .redirectErrorStream(true)
            .redirectOutput(screen.toFile())
            .start();
  }

  /** Runs a script without input. */
  public static Ran run(SkepDaemon daemon, Path folder, String script) {
    return Ran.of(prepare(daemon, folder, script));
  }

  private static ProcessBuilder prepare(SkepDaemon daemon, Path folder, String script) {
    ProcessBuilder shell = new ProcessBuilder("sh", "-c", script).directory(folder.toFile());
    shell.environment().put("PATH", Path.of("").toAbsolutePath() + ":" + System.getenv("PATH"));
    shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
    shell.environment().put("DOCKER_HOST", daemon.uri().toString());
    shell.environment().put("SKEP_HOST", daemon.uri().toString());
    shell.environment().put("SKEP_NO_BUILD", "1");
    return shell;
  }

  /** Sends input. */
  public void type(String keys) throws IOException {
    process.getOutputStream().write(keys.getBytes(StandardCharsets.UTF_8));
    process.getOutputStream().flush();
  }

  /** Waits until the script has written this. */
  public void see(String text) {
    await().untilAsserted(() -> assertThat(screen).content().contains(text));
  }

  /** Sends SIGTERM, and leaves the input open. */
  public void terminate() {
    process.toHandle().destroy();
  }

  /** Waits for the exit code. */
  public int exit() {
    await().until(() -> !process.isAlive());
    return process.exitValue();
  }

  /** Kills the script. */
  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
  }
}
