package io.skep.cli.access;

import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code skep context}: makes Skep the current context of this user's docker command. */
@Command(
    name = "context",
    description = {
      "Point this user's docker command at Skep, including clients that connect by ssh://.",
      "To switch back, run 'docker context use default'."
    })
public final class ContextCommand implements Callable<Integer> {
  private static final String CONTEXT_NAME = "skep";

  @Mixin private final ApiClientOptions options = new ApiClientOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description = "set up this user instead, and add the user to the socket's group; needs root")
  @Nullable String user;

  @Override
  public Integer call() throws InterruptedException, IOException {
    URI host = options.localEndpoint().uri();
    if (!"unix".equals(host.getScheme())) {
      throw new CommandFailed(
          "host: " + host + " (expected: unix:///PATH; for others, see 'docker context create')");
    }
    try (ApiClient api = options.connect()) {
      if (!api.get("/version").path("Components").findValuesAsText("Name").contains("Skep")) {
        throw new CommandFailed(
            "host: " + host + " is a Docker Engine (expected: Skep's socket; see --host)");
      }
    }
    String groupMessage = user == null ? "" : addToSocketGroup(user, Path.of(host.getPath()));
    boolean exists = dockerContext("ls", "--quiet").lines().anyMatch(CONTEXT_NAME::equals);
    dockerContext(exists ? "update" : "create", CONTEXT_NAME, "--docker", "host=" + host);
    // Test before switching: a confined docker command, such as the snap's, cannot use the socket.
    docker("--context", CONTEXT_NAME, "version");
    dockerContext("use", CONTEXT_NAME);
    options.print(
        spec,
        PlainJson.MAPPER
            .createObjectNode()
            .put("context", CONTEXT_NAME)
            .put("host", host.toString()),
        out ->
            out.append(groupMessage)
                .println(
                    "docker now uses " + host + ", unless DOCKER_HOST or DOCKER_CONTEXT is set"));
    return 0;
  }

  /** Adds a user to the socket's group, and returns the message to print; empty for root. */
  private static String addToSocketGroup(String user, Path socket)
      throws IOException, InterruptedException {
    if (!System.getProperty("user.name").equals("root")) {
      throw new CommandFailed("--user: " + user + " (needs root; try it with sudo)");
    }
    String group = Files.getAttribute(socket, "posix:group").toString();
    if (user.equals("root")) {
      return "";
    }
    if (group.equals("root")) {
      throw new CommandFailed(
          "group of " + socket + ": root (expected: another; see skep.api.socket-group)");
    }
    run(new ProcessBuilder("usermod", "--append", "--groups", group, "--", user));
    return "%s is in the group %s from the next login on%n".formatted(user, group);
  }

  /** Runs {@code docker context}, because Docker owns the format of the context files. */
  private String dockerContext(String... arguments) throws InterruptedException {
    return docker(Stream.concat(Stream.of("context"), Stream.of(arguments)).toArray(String[]::new));
  }

  private String docker(String... arguments) throws InterruptedException {
    ProcessBuilder docker = new ProcessBuilder("docker");
    docker.command().addAll(List.of(arguments));
    if (user != null) {
      docker.command().addAll(0, List.of("runuser", "--user", user, "--"));
      docker.environment().keySet().removeIf(name -> name.startsWith("DOCKER_"));
    }
    return run(docker);
  }

  private static String run(ProcessBuilder program) throws InterruptedException {
    try {
      Process process = program.redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new CommandFailed(String.join(" ", program.command()) + ": " + output.strip());
      }
      return output;
    } catch (IOException e) {
      throw new CommandFailed("cannot run " + program.command().getFirst() + ": " + e.getMessage());
    }
  }
}
