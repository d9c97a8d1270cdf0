package io.skep.cli.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.CommandFailed;
import io.skep.files.Directories;
import io.skep.model.display.PlainText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Has Docker's tools build the images of a stack: Compose 2 or later, else {@code docker build}.
 */
public final class ImageBuilder {
  private final Builds builds;
  private final String project;
  private final Shell shell;
  private final List<String> compose;
  private final Map<String, String> fromFiles;

  /**
   * Creates a builder.
   *
   * @param compose the command of a current Compose; empty if there is none
   * @param fromFiles the variables of {@code .env} that the shell does not have
   */
  ImageBuilder(
      Builds builds,
      String project,
      Shell shell,
      List<String> compose,
      Map<String, String> fromFiles) {
    this.builds = builds;
    this.project = project;
    this.shell = shell;
    this.compose = compose;
    this.fromFiles = fromFiles;
  }

  /** Returns the images of all services with {@code build}, as the model spells them. */
  public Set<String> images() {
    return builds.images();
  }

  /** Returns those that the files do not name, and that therefore are in no registry. */
  public Set<String> unnamedImages() {
    return builds.namedHere();
  }

  /**
   * Builds the images, with the tools' output on the standard error of this process. One is built
   * at a time, as it may start from another.
   *
   * @param toEngine gives a process the variables that lead it to the engine
   * @param built gets the name of each image right after its build
   * @throws CommandFailed if a build fails
   */
  public void build(Consumer<ProcessBuilder> toEngine, Consumer<String> built) {
    try {
      ObjectNode model = builds.ordered();
      if (compose.isEmpty()) {
        withDocker(model, toEngine, built);
      } else {
        withCompose(model, toEngine, built);
      }
    } catch (IOException e) {
      throw new CommandFailed(PlainText.line(String.valueOf(e.getMessage())));
    }
  }

  /** The user's own files may be a pipe, or a stack file that Compose refuses. */
  private void withCompose(
      ObjectNode model, Consumer<ProcessBuilder> toEngine, Consumer<String> built)
      throws IOException {
    Path folder = Files.createTempDirectory("skep-build");
    folder.toFile().deleteOnExit();
    try {
      Path file = Files.writeString(folder.resolve("compose.json"), model.toString());
      file.toFile().deleteOnExit();
      for (Map.Entry<String, JsonNode> service : model.path("services").properties()) {
        List<String> command = new ArrayList<>(compose);
        command.add("--project-name=" + project);
        command.add("--project-directory=" + folder);
        command.addAll(List.of("--file=" + file, "build", "--", service.getKey()));
        run(service.getKey(), command, toEngine);
        built.accept(service.getValue().path("image").asText());
      }
    } finally {
      Directories.delete(folder);
    }
  }

  private void withDocker(
      ObjectNode model, Consumer<ProcessBuilder> toEngine, Consumer<String> built)
      throws IOException {
    String docker =
        shell
            .find("docker")
            .orElseThrow(() -> new IOException("--build needs the Docker CLI on the PATH"));
    for (Map.Entry<String, JsonNode> service : model.path("services").properties()) {
      run(
          service.getKey(),
          DockerBuild.command(docker, service.getKey(), service.getValue()),
          toEngine);
      built.accept(service.getValue().path("image").asText());
    }
  }

  /** A script passes the words, since Java would encode them by the locale. */
  private void run(String service, List<String> command, Consumer<ProcessBuilder> toEngine)
      throws IOException {
    ProcessBuilder tool =
        new ProcessBuilder("/bin/sh", "-s")
            .directory(shell.directory().toFile())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    toEngine.accept(tool);
    tool.environment().remove("COMPOSE_ENV_FILES");
    // Any builder of buildx but that of the context would keep the images to itself.
    tool.environment()
        .put("BUILDX_BUILDER", tool.environment().getOrDefault("DOCKER_CONTEXT", "default"));
    // An attestation has the time of the build, so unchanged sources would give another image ID.
    tool.environment().putIfAbsent("BUILDX_NO_DEFAULT_ATTESTATIONS", "1");
    Map<String, String> passed = new HashMap<>(fromFiles);
    passed.keySet().retainAll(builds.variables());
    passed.keySet().removeIf(name -> !name.matches("(?!DOCKER_|BUILDX_)[A-Za-z_]\\w*"));
    String script =
        Stream.concat(
                passed.entrySet().stream()
                    .map(each -> "export " + each.getKey() + "=" + Shell.quoted(each.getValue())),
                Stream.of(
                    command.stream()
                        .map(Shell::quoted)
                        .collect(Collectors.joining(" ", "exec ", " >&2 </dev/null\n"))))
            .collect(Collectors.joining("\n"));
    Process process = tool.start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
    try (var in = process.getOutputStream()) {
      in.write(script.getBytes(StandardCharsets.UTF_8));
    }
    int status = process.onExit().join().exitValue();
    if (status != 0) {
      throw new IOException(
          "nothing was changed: the build of " + service + " has failed with exit code " + status);
    }
  }
}
