package io.skep.cli.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.tools.ProcessContext;
import io.skep.cli.tools.ToolOutput;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs Docker Compose, as a CLI plugin or standalone, to parse files into a JSON model. {@code
 * isVersion1} is true for the old Compose 1, which Debian 12 ships.
 */
record ComposeTool(
    ProcessContext shell, ComposeSources sources, List<String> program, boolean isVersion1) {
  private static final Pattern X_SKEP_KEY = Pattern.compile("x-skep(?!-format|-context)");

  /** Warnings about Compose's own behavior, which do not apply to a swarm. */
  private static final Pattern IRRELEVANT_WARNINGS =
      Pattern.compile("`version` is obsolete|Compose does not support|sub-keys are not supported");

  static Optional<ComposeTool> find(ProcessContext shell, ComposeSources sources)
      throws IOException {
    List<List<String>> programs = new ArrayList<>();
    shell.findOnPath("docker").ifPresent(docker -> programs.add(List.of(docker, "compose")));
    shell.findOnPath("docker-compose").ifPresent(program -> programs.add(List.of(program)));
    Map<String, String> variables = new HashMap<>(shell.variables());
    // Compose needs no engine to read files, but would still log in to an ssh:// host.
    if (sources.scan().fileTexts().values().stream()
        .noneMatch(text -> text.contains("DOCKER_HOST"))) {
      variables.put("DOCKER_HOST", "unix:///dev/null");
      variables.remove("DOCKER_TLS_VERIFY");
    }
    ProcessContext inProject = new ProcessContext(sources.directory(), variables, shell.input());
    for (List<String> program : programs) {
      ToolOutput version =
          inProject.run(
              Stream.concat(program.stream(), Stream.of("version", "--short")).toList(), "");
      if (version.succeeded()) {
        return Optional.of(
            new ComposeTool(inProject, sources, program, version.text().startsWith("1.")));
      }
    }
    return Optional.empty();
  }

  ObjectNode model(String stack, List<String> profiles, Consumer<String> warn) throws IOException {
    List<String> options = new ArrayList<>();
    profiles.forEach(profile -> options.add("--profile=" + profile));
    sources.composeFiles().forEach(file -> options.add("--file=" + file));
    ObjectNode model = config(stack, options, sources.envFiles(), "json", warn);
    // Compose prints extensions (x-cluster-spec, x-skep*) only in YAML, so copy them from there.
    if (!isVersion1 && (mayHaveClusterVolumes(model) || mayHaveSkepExtensions())) {
      ObjectNode yaml = config(stack, options, sources.envFiles(), "yaml", _ -> {});
      ClusterSpecs.copy(yaml, model);
      for (Map.Entry<String, JsonNode> service : model.path("services").properties()) {
        yaml.path("services")
            .path(service.getKey())
            .propertyStream()
            .filter(entry -> entry.getKey().startsWith("x-skep"))
            .forEach(
                entry -> ((ObjectNode) service.getValue()).set(entry.getKey(), entry.getValue()));
      }
    }
    return isVersion1 ? ComposeV1Model.toLongSyntax(model, profiles) : model;
  }

  private boolean mayHaveSkepExtensions() {
    return sources.scan().fileTexts().values().stream().anyMatch(X_SKEP_KEY.asPredicate());
  }

  private boolean mayHaveClusterVolumes(JsonNode model) {
    return model.path("services").findValuesAsText("type").contains("cluster")
        || sources.scan().fileTexts().values().stream()
            .anyMatch(text -> text.contains(ClusterSpecs.KEY));
  }

  /** Evaluates the env files with Compose, using a dummy service that lists every variable. */
  Map<String, String> variables(String stack, Map<Path, String> envFiles) throws IOException {
    List<String> names = EnvText.names(String.join("\n", envFiles.values()));
    Map<String, String> variables = new HashMap<>();
    if (!names.isEmpty()) {
      ObjectNode probe = PlainJson.MAPPER.createObjectNode();
      names.forEach(
          probe.withObject("/services/probe").put("image", "none").putArray("environment")::add);
      config(
              stack,
              List.of("--file=" + sources.writeTempFile("variables.yaml", probe.toString())),
              envFiles,
              "json",
              _ -> {})
          .at("/services/probe/environment")
          .propertyStream()
          .filter(entry -> !entry.getValue().isNull())
          .forEach(
              entry -> variables.put(entry.getKey(), entry.getValue().asText().replace("$$", "$")));
    }
    return variables;
  }

  private ObjectNode config(
      String stack,
      List<String> options,
      Map<Path, String> envFiles,
      String format,
      Consumer<String> warn)
      throws IOException {
    List<String> command = new ArrayList<>(program);
    command.add("--project-name=" + projectName(stack));
    command.add("--project-directory=" + sources.directory());
    command.addAll(options);
    if (isVersion1) {
      Path joined = sources.writeTempFile("joined.env", String.join("\n", envFiles.values()));
      command.addAll(List.of("--env-file=" + joined, "config"));
    } else {
      envFiles.keySet().forEach(file -> command.add("--env-file=" + file));
      // The swarm checks names and references itself, by the rules of docker stack deploy.
      command.addAll(
          List.of(
              "--all-resources",
              "config",
              "--format=" + format,
              "--no-normalize",
              "--no-consistency"));
    }
    ToolOutput output = shell.run(command, "");
    for (String newerFlag : List.of("--all-resources", "--no-consistency")) {
      if (output.failure().contains("unknown flag: " + newerFlag) && command.remove(newerFlag)) {
        output = shell.run(command, "");
      }
    }
    if (!output.succeeded()) {
      output.messages().stream()
          .filter(line -> !isVersion1 && line.contains("variable is not set"))
          .forEach(warn);
      throw new IOException(
          isVersion1
              ? "docker-compose 1: "
                  + output.failure()
                  + " (for newer keys, "
                  + ProcessContext.INSTALL_COMPOSE_HINT
                  + ")"
              : "docker compose config: " + output.failure());
    }
    output.messages().stream().filter(IRRELEVANT_WARNINGS.asPredicate().negate()).forEach(warn);
    return output.text().startsWith("{")
        ? PlainJson.MAPPER.readValue(output.text(), ObjectNode.class)
        : new YamlTree(output.text()).mapping();
  }

  /** Converts a stack name to a Compose project name, which allows fewer characters. */
  static String projectName(String stack) {
    return stack
        .toLowerCase(Locale.ROOT)
        .replaceAll("[^a-z0-9_-]", "-")
        .replaceFirst("^(?![a-z0-9])", "stack");
  }
}
