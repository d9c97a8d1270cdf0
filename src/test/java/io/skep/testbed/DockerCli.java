package io.skep.testbed;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The stock {@code docker} command for one API, with its own directory for settings.
 *
 * @param host the address of the API, such as {@code unix:///tmp/x/skep.sock}
 * @param limit the timeout of each command
 */
public record DockerCli(URI host, Duration limit) {

  public DockerCli(URI host) {
    this(host, Wait.TIMEOUT);
  }

  /** Runs a command and returns its result. */
  public Ran run(String... arguments) {
    return Ran.of(limit, prepare(arguments));
  }

  /** Runs a command that must succeed; returns its trimmed output. */
  public String ok(String... arguments) {
    return run(arguments).orThrow().strip();
  }

  /** Runs a command that must succeed; returns the lines of its output. */
  public List<String> lines(String... arguments) {
    return ok(arguments).lines().toList();
  }

  /**
   * Prepares a command without running it, for tests that redirect its output or do not wait for
   * its end.
   */
  public ProcessBuilder prepare(String... arguments) {
    List<String> command = new ArrayList<>(List.of("docker", "-H", host.toString()));
    command.addAll(Arrays.asList(arguments));
    ProcessBuilder prepared = new ProcessBuilder(command);
    prepared.environment().keySet().removeIf(name -> name.startsWith("DOCKER_"));
    prepared.environment().put("DOCKER_CONFIG", "/nonexistent");
    return prepared;
  }
}
