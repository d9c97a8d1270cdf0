package io.skep.cli.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.compose.FileFormat;
import io.skep.compose.FormatSigns;
import io.skep.model.display.PlainText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses a stack's files into a model (a JSON tree) with one of Docker's tools. The tools merge,
 * interpolate and order differently, so {@code docker stack config} reads the stack files that it
 * accepts, and Docker Compose reads all others.
 */
final class ComposeReader {
  /** Variables that would change how the Docker CLI itself runs. */
  private static final Pattern OF_THE_PROGRAM =
      Pattern.compile(
          "(LD|DYLD)_.*|GCONV_PATH|BASH_ENV|DOCKER_(CONFIG|CERT_PATH|TLS|TLS_VERIFY|CLI_.*)");

  private final Shell shell;
  private final Sources sources;
  private final Consumer<String> warn;
  private final Optional<ComposeTool> compose;

  ComposeReader(Shell shell, Sources sources, Consumer<String> warn) throws IOException {
    this.shell = shell;
    this.sources = sources;
    this.warn = warn;
    this.compose = ComposeTool.find(shell, sources);
  }

  ComposeFiles read(String stack, List<String> named, Supplier<Optional<FileFormat>> settled)
      throws IOException {
    Map<String, String> variables =
        compose.isPresent() ? compose.get().variables(stack, sources.envFiles()) : plainVariables();
    variables.keySet().removeAll(shell.variables().keySet());
    String listed = variables.getOrDefault("COMPOSE_PROFILES", shell.variable("COMPOSE_PROFILES"));
    List<String> profiles =
        named.isEmpty()
            ? Stream.of(listed.split(","))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList()
            : named;
    ObjectNode model =
        (ObjectNode)
            YamlTree.withTexts(model(stack, profiles, variables, settled.get()), sources::original);
    model.put("name", stack);
    ProjectOrigins.addTo(
        model, sources, name -> variables.getOrDefault(name, shell.variable(name)));
    if (!sources.survey().declaredFormat().isEmpty()) {
      model.put(FileFormat.KEY, sources.survey().declaredFormat());
    }
    Set<String> known = new HashSet<>(Set.of("*"));
    model
        .path("services")
        .forEach(service -> service.path("profiles").forEach(name -> known.add(name.asText())));
    profiles.stream()
        .filter(name -> !known.contains(name))
        .forEach(name -> warn.accept("no service has the profile " + PlainText.quoted(name)));
    String project = ComposeTool.projectName(stack);
    Path directory = Path.of(sources.original(sources.directory().toString()));
    ImageBuilder builder =
        new ImageBuilder(
            new Builds(model, project, directory),
            project,
            shell.in(directory),
            compose.filter(tool -> !tool.legacy()).map(ComposeTool::program).orElse(List.of()),
            variables);
    ObjectNode body = model.objectNode().set("compose", model);
    Contents contents = new Contents(shell, variables, ofIncludes(stack, model), warn);
    body.set("secrets", contents.of(model, "secrets"));
    body.set("configs", contents.of(model, "configs"));
    return new ComposeFiles(body, builder);
  }

  /** Returns, by secret key, the values that the env files of included files give to secrets. */
  private Map<String, String> ofIncludes(String stack, JsonNode model) throws IOException {
    Map<String, String> values = new HashMap<>();
    for (Map.Entry<String, JsonNode> secret : model.path("secrets").properties()) {
      Map<Path, String> files = sources.survey().envFilesOf(secret.getKey());
      String name = secret.getValue().path("environment").asText();
      if (!files.isEmpty() && !name.isEmpty() && compose.isPresent()) {
        values.put(
            secret.getKey(),
            compose.get().variables(stack, sources.envFilesAfter(files)).getOrDefault(name, ""));
      }
    }
    return values;
  }

  private ObjectNode model(
      String stack,
      List<String> profiles,
      Map<String, String> variables,
      Optional<FileFormat> settled)
      throws IOException {
    Survey survey = sources.survey();
    boolean asCompose = settled.equals(Optional.of(FileFormat.COMPOSE));
    if (survey.needsCompose()) {
      return onlyByCompose("only Compose can read these files", stack, profiles, settled);
    }
    if (asCompose && compose.isPresent()) {
      return compose.get().model(stack, profiles, warn);
    }
    Map<String, String> passed = new HashMap<>(variables);
    for (String name :
        variables.keySet().stream().filter(OF_THE_PROGRAM.asMatchPredicate()).toList()) {
      passed.remove(name);
      Pattern use =
          Pattern.compile("(?m)\\$\\{?" + name + "\\b|\\b" + name + "\\b(?!=|:[ \\t]*[^\\s,}])");
      if (survey.texts().values().stream().anyMatch(use.asPredicate())) {
        return required("only Compose can take " + name + " from a file")
            .model(stack, profiles, warn);
      }
    }
    Optional<StackConfig> config = StackConfig.run(shell, sources, passed);
    if (config.isEmpty()) {
      return required("no tool for Compose files is on the PATH").model(stack, profiles, warn);
    }
    if (!config.get().succeeded()) {
      return onlyByCompose(config.get().failure(), stack, profiles, settled);
    }
    JsonNode plain = config.get().model(MissingNode.getInstance());
    // An error in a Compose file must not cause it to be read as a stack file.
    boolean needsCompose =
        settled.isEmpty()
            && FormatSigns.ofCompose(plain).isPresent()
            && FormatSigns.ofSwarm(plain).isEmpty();
    JsonNode composed = secondReading(stack, profiles, needsCompose);
    ObjectNode model = config.get().model(composed);
    ClusterSpecs.restore(survey.volumes(), model);
    String takenBy = compose.isPresent() && !composed.isObject() ? "stack" : "both";
    if (asCompose
        || (settled.isEmpty() && takenBy.equals("both") && FormatSigns.ofSwarm(model).isEmpty())) {
      return (composed instanceof ObjectNode read ? read : withoutCompose(model))
          .put(FormatSigns.TAKEN_BY, takenBy);
    }
    keepEmpty(model, composed, variables.keySet());
    Builds.copy(composed, model);
    if (composed.isObject() && !compose.orElseThrow().legacy()) {
      Disagreements.report(model, composed, warn);
    } else {
      survey
          .lostInStacks()
          .forEach(path -> warn.accept(path + ": ignored, as by docker stack deploy"));
    }
    return model.put(FormatSigns.TAKEN_BY, takenBy);
  }

  private ObjectNode onlyByCompose(
      String reason, String stack, List<String> profiles, Optional<FileFormat> settled)
      throws IOException {
    ObjectNode model = required(reason).model(stack, profiles, warn);
    if (settled.equals(Optional.of(FileFormat.STACK))) {
      sources
          .survey()
          .intricateEnvFiles()
          .forEach(place -> warn.accept(place + ": Compose interprets its quotes, $ and #"));
    }
    return model.put(FormatSigns.TAKEN_BY, "compose");
  }

  /** Accepts the Docker CLI's model in place of Compose's if the two are known to agree. */
  private ObjectNode withoutCompose(ObjectNode model) throws IOException {
    Survey survey = sources.survey();
    Optional<String> doubt =
        Stream.of(survey.intricateEnvFiles(), survey.lostInStacks())
            .flatMap(Set::stream)
            .findFirst()
            .or(() -> Optional.of("several files").filter(_ -> sources.composeFiles().size() > 1));
    if (doubt.isPresent()) {
      throw missing("without --read-as stack, only Compose can read " + doubt.get());
    }
    return model;
  }

  private JsonNode secondReading(String stack, List<String> profiles, boolean required)
      throws IOException {
    try {
      return compose.isPresent()
          ? compose.get().model(stack, profiles, warn)
          : MissingNode.getInstance();
    } catch (IOException e) {
      if (required) {
        throw new IOException(e.getMessage() + " (--read-as stack reads the files without it)", e);
      }
      warn.accept("read as by docker stack deploy, although Compose refuses it: " + e.getMessage());
      return MissingNode.getInstance();
    }
  }

  /** Undoes the Docker CLI's filling of empty values with variables from {@code .env}. */
  private static void keepEmpty(ObjectNode model, JsonNode composed, Set<String> fromFiles) {
    composed
        .path("services")
        .forEachEntry(
            (name, service) -> {
              if (model.path("services").path(name).path("environment")
                  instanceof ObjectNode environment) {
                fromFiles.stream()
                    .filter(key -> "".equals(service.path("environment").path(key).textValue()))
                    .filter(key -> !environment.path(key).asText().matches("''|\"\""))
                    .forEach(key -> environment.put(key, ""));
              }
            });
  }

  private ComposeTool required(String reason) throws IOException {
    return compose.orElseThrow(() -> missing(reason));
  }

  private static IOException missing(String reason) {
    return new IOException(
        reason + "; " + ComposeTool.INSTALL + ", or Debian's package docker-compose");
  }

  private Map<String, String> plainVariables() throws IOException {
    Map<String, String> variables = new HashMap<>();
    for (Map.Entry<Path, String> file : sources.envFiles().entrySet()) {
      Optional<Integer> line = EnvText.firstIntricateLine(file.getValue());
      if (line.isPresent()) {
        throw missing(file.getKey() + ": line " + line.get() + " is more than a plain NAME=VALUE");
      }
      variables.putAll(EnvText.plainValues(file.getValue()));
    }
    return variables;
  }
}
