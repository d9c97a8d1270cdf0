package io.skep.testbed;

import static io.skep.testbed.Wait.await;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The stock {@code docker} command for one API, with its own directory for settings.
 *
 * @param host the address of the API, such as {@code unix:///tmp/x/skep.sock}
 * @param limit the timeout of each command
 */
public record DockerCli(URI host, Duration limit) {

  private static final String MEMBER_ID =
      "{{if eq .Swarm.LocalNodeState \"active\"}}{{.Swarm.NodeID}}{{end}}";
  private static final String NODE_STATE =
      "{{.Status.State}} {{with .ManagerStatus}}{{.Reachability}}{{end}}";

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
   * Joins the swarm of a manager, and waits until that shows this node as ready, and as reachable
   * if it is a manager.
   *
   * @param arguments the options of {@code docker swarm join}, and the manager's address
   */
  public void join(DockerCli manager, String role, String... arguments) {
    var _ =
        askToJoin(manager.ok("swarm", "join-token", "-q", role), arguments).continuesInBackground();
    String id =
        await("the join")
            .until(() -> run("info", "-f", MEMBER_ID).out().strip(), it -> !it.isEmpty());
    await("the new " + role)
        .until(
            () -> manager.run("node", "inspect", "-f", NODE_STATE, id).out().strip(),
            (role.equals("manager") ? "ready reachable" : "ready")::equals);
  }

  /** Runs {@code docker swarm join}, whatever comes of it. */
  public Ran askToJoin(String token, String... arguments) {
    return run(
        Stream.concat(Stream.of("swarm", "join", "--token", token), Stream.of(arguments))
            .toArray(String[]::new));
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
