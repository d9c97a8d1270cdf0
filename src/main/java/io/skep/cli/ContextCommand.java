package io.skep.cli;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code skep context}: makes Skep the current context of this user's docker command. */
@Command(
    name = "context",
    description = {
      "Point this user's docker command at Skep, also for ssh:// clients.",
      "The way back: docker context use default"
    })
final class ContextCommand implements Callable<Integer> {
  private static final String NAME = "skep";

  @Mixin private final ApiClientOptions options = new ApiClientOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws InterruptedException {
    URI host = options.uri(System.getenv());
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
    boolean exists = context("ls", "--quiet").lines().anyMatch(NAME::equals);
    context(exists ? "update" : "create", NAME, "--docker", "host=" + host);
    context("use", NAME);
    options.print(
        spec,
        ApiClient.JSON.createObjectNode().put("context", NAME).put("host", host.toString()),
        out ->
            out.println(
                "docker now uses " + host + ", unless DOCKER_HOST or DOCKER_CONTEXT is set"));
    return 0;
  }

  /** Runs {@code docker context}, which alone knows the format of its files. */
  private static String context(String... arguments) throws InterruptedException {
    ProcessBuilder docker = new ProcessBuilder("docker", "context").redirectErrorStream(true);
    docker.command().addAll(List.of(arguments));
    try {
      Process process = docker.start();
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new CommandFailed(String.join(" ", docker.command()) + ": " + said.strip());
      }
      return said;
    } catch (IOException e) {
      throw new CommandFailed("cannot run the docker command: " + e.getMessage());
    }
  }
}
