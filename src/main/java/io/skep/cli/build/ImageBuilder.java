package io.skep.cli.build;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.tools.ProcessContext;
import io.skep.external.files.Directories;
import io.skep.external.process.ExitHooks;
import io.skep.model.display.PlainText;
import io.skep.model.image.BuildTag;
import io.skep.model.spec.container.ImageName;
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

/** Builds a stack's images with Compose 2 or later, or else with {@code docker build}. */
public final class ImageBuilder {
  private final Builds builds;
  private final String project;
  private final ProcessContext shell;

  /** The command that runs Compose 2 or later; empty if it is not installed. */
  private final List<String> compose;

  /** The variables of {@code .env} that the user's environment ({@link #shell}) does not set. */
  private final Map<String, String> envFileVariables;

  public ImageBuilder(
      Builds builds,
      String project,
      ProcessContext shell,
      List<String> compose,
      Map<String, String> envFileVariables) {
    this.builds = builds;
    this.project = project;
    this.shell = shell;
    this.compose = compose;
    this.envFileVariables = envFileVariables;
  }

  /** Returns the image names of all services with {@code build}, as written in the files. */
  public Set<String> images() {
    return builds.images();
  }

  /** Returns the images that the files do not name; their generated names are in no registry. */
  public Set<String> generatedImageNames() {
    return builds.generatedNames();
  }

  public List<String> extraTags(String image) {
    return builds.extraTags(image);
  }

  /**
   * Builds the images under tags unique to {@code buildId} ("build tags"), with the tools' output
   * on standard error. Builds one at a time, because an image may be the base of another.
   *
   * @param pointAtEngine sets the variables that point a process at the Docker Engine
   * @throws CommandFailed if a build fails
   */
  public void build(String buildId, Consumer<ProcessBuilder> pointAtEngine, Consumer<String> warn) {
    try {
      Path directory = Files.createTempDirectory("skep-build");
      ExitHooks.add(() -> delete(directory));
      try {
        ObjectNode model = withBuildTags(buildId, directory, warn);
        // Write a new file, because the user's may be a pipe, or a stack file that Compose refuses.
        Path file = Files.writeString(directory.resolve("compose.json"), model.toString());
        for (Map.Entry<String, JsonNode> service : model.path("services").properties()) {
          run(service.getKey(), command(file, service.getKey(), service.getValue()), pointAtEngine);
        }
      } finally {
        delete(directory);
      }
    } catch (IOException e) {
      throw new CommandFailed(PlainText.line(String.valueOf(e.getMessage())));
    }
  }

  private static void delete(Path directory) {
    try {
      Directories.delete(directory);
    } catch (IOException _) {
      // The directory is left behind, but only this user can enter it.
    }
  }

  /** Returns the Compose model to build, in which images, also as base images, have build tags. */
  private ObjectNode withBuildTags(String buildId, Path directory, Consumer<String> warn)
      throws IOException {
    ObjectNode model = builds.ordered(); // one service per image, in dependency order
    Map<String, String> builtImageTags = new HashMap<>();
    for (Map.Entry<String, JsonNode> entry : model.path("services").properties()) {
      ObjectNode service = (ObjectNode) entry.getValue();
      ObjectNode build = service.withObjectProperty("build");
      String image = service.path("image").asText();
      if (!builtImageTags.isEmpty()) {
        new BaseImages(builtImageTags)
            .applyTo(
                build,
                directory.resolve("Dockerfile." + builtImageTags.size()),
                name -> envFileVariables.getOrDefault(name, shell.variable(name)));
        if (Builds.isRemote(build.path("context").asText())
            && builds.dependsOnBuild(entry.getKey())) {
          warn.accept(
              entry.getKey()
                  + " has a remote context, so a FROM there gets the last release of an image, not this build");
        }
      }
      build.remove("tags");
      service.put("image", BuildTag.forImage(image, buildId));
      Stream.concat(Stream.of(image), extraTags(image).stream())
          .forEach(
              name ->
                  builtImageTags.put(ImageName.familiar(name), BuildTag.forImage(image, buildId)));
    }
    return model;
  }

  private List<String> command(Path file, String name, JsonNode service) throws IOException {
    if (compose.isEmpty()) {
      return DockerBuild.command(
          shell
              .findOnPath("docker")
              .orElseThrow(() -> new IOException("--build needs the Docker CLI on the PATH")),
          name,
          service);
    }
    List<String> command = new ArrayList<>(compose);
    command.addAll(List.of("--project-name=" + project, "--project-directory=" + file.getParent()));
    command.addAll(List.of("--file=" + file, "build", "--", name));
    return command;
  }

  /** Runs a build through a shell script, because Java would encode arguments by the locale. */
  private void run(String service, List<String> command, Consumer<ProcessBuilder> pointAtEngine)
      throws IOException {
    ProcessBuilder tool =
        new ProcessBuilder("/bin/sh", "-s")
            .directory(shell.directory().toFile())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    pointAtEngine.accept(tool);
    tool.environment().remove("COMPOSE_ENV_FILES");
    // Only the engine's own buildx builder stores the images in the engine.
    tool.environment().put("BUILDX_BUILDER", "default");
    // An attestation includes the build time, so unchanged sources would get a new image ID.
    tool.environment().putIfAbsent("BUILDX_NO_DEFAULT_ATTESTATIONS", "1");
    Map<String, String> exported = new HashMap<>(envFileVariables);
    exported.keySet().retainAll(builds.variables()); // those for build arguments and secrets
    exported.keySet().removeIf(name -> !name.matches("(?!DOCKER_|BUILDX_)[A-Za-z_]\\w*"));
    String script =
        Stream.concat(
                exported.entrySet().stream()
                    .map(
                        each ->
                            "export "
                                + each.getKey()
                                + "="
                                + ProcessContext.shellQuoted(each.getValue())),
                Stream.of(
                    command.stream()
                        .map(ProcessContext::shellQuoted)
                        .collect(Collectors.joining(" ", "exec ", " >&2 </dev/null\n"))))
            .collect(Collectors.joining("\n"));
    Process process = tool.start();
    ExitHooks.add(process::destroy);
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
