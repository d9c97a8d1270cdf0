package io.skep.cli.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.build.Builds;
import io.skep.cli.build.ImageBuilder;
import io.skep.cli.tools.ProcessContext;
import io.skep.compose.FileFormat;
import io.skep.compose.FormatDetection;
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
 * accepts, and Docker Compose reads all others. The format (stack or Compose file) is detected from
 * "evidence", keys that only one format has, unless {@code fixedFormat} sets it.
 */
final class ComposeReader {
  /** Variables that would change how the Docker CLI itself runs. */
  private static final Pattern CLI_CONTROL_VARIABLES =
      Pattern.compile(
          "(LD|DYLD)_.*|GCONV_PATH|BASH_ENV|DOCKER_(CONFIG|CERT_PATH|TLS|TLS_VERIFY|CLI_.*)");

  private final ProcessContext shell;
  private final ComposeSources sources;
  private final Consumer<String> warn;
  private final Optional<ComposeTool> compose;

  ComposeReader(ProcessContext shell, ComposeSources sources, Consumer<String> warn)
      throws IOException {
    this.shell = shell;
    this.sources = sources;
    this.warn = warn;
    this.compose = ComposeTool.find(shell, sources);
  }

  ComposeFiles read(
      String stack, List<String> requestedProfiles, Supplier<Optional<FileFormat>> fixedFormat)
      throws IOException {
    Map<String, String> variables =
        compose.isPresent() ? compose.get().variables(stack, sources.envFiles()) : parseEnvFiles();
    variables.keySet().removeAll(shell.variables().keySet());
    String profilesVariable =
        variables.getOrDefault("COMPOSE_PROFILES", shell.variable("COMPOSE_PROFILES"));
    List<String> profiles =
        requestedProfiles.isEmpty()
            ? Stream.of(profilesVariable.split(","))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList()
            : requestedProfiles;
    ObjectNode model =
        (ObjectNode)
            YamlTree.mapStrings(
                model(stack, profiles, variables, fixedFormat.get()), sources::withOriginalPaths);
    model.put("name", stack);
    // Adds the Compose project's name, its directory and its non-empty bind mount sources.
    ProjectOrigins.addTo(
        model, sources, name -> variables.getOrDefault(name, shell.variable(name)));
    if (!sources.scan().declaredFormat().isEmpty()) {
      model.put(FileFormat.KEY, sources.scan().declaredFormat());
    }
    Set<String> knownProfiles = new HashSet<>(Set.of("*"));
    model
        .path("services")
        .forEach(
            service -> service.path("profiles").forEach(name -> knownProfiles.add(name.asText())));
    profiles.stream()
        .filter(name -> !knownProfiles.contains(name))
        .forEach(name -> warn.accept("no service has the profile " + PlainText.quoted(name)));
    String project = ComposeTool.projectName(stack);
    Path directory = Path.of(sources.withOriginalPaths(sources.directory().toString()));
    ImageBuilder builder =
        new ImageBuilder(
            new Builds(model, project, directory),
            project,
            shell.withDirectory(directory),
            compose.filter(tool -> !tool.isVersion1()).map(ComposeTool::program).orElse(List.of()),
            variables);
    ObjectNode body = model.objectNode().set("compose", model);
    PayloadReader payloads =
        new PayloadReader(shell, variables, secretsFromIncludes(stack, model), warn);
    body.set("secrets", payloads.readSection(model, "secrets"));
    body.set("configs", payloads.readSection(model, "configs"));
    return new ComposeFiles(body, builder);
  }

  /** Returns, by secret key, the values that the env files of included files give to secrets. */
  private Map<String, String> secretsFromIncludes(String stack, JsonNode model) throws IOException {
    Map<String, String> values = new HashMap<>();
    for (Map.Entry<String, JsonNode> secret : model.path("secrets").properties()) {
      Map<Path, String> files = sources.scan().envFilesOf(secret.getKey());
      String name = secret.getValue().path("environment").asText();
      if (!files.isEmpty() && !name.isEmpty() && compose.isPresent()) {
        values.put(
            secret.getKey(),
            compose.get().variables(stack, sources.envFilesWith(files)).getOrDefault(name, ""));
      }
    }
    return values;
  }

  private ObjectNode model(
      String stack,
      List<String> profiles,
      Map<String, String> variables,
      Optional<FileFormat> fixedFormat)
      throws IOException {
    ComposeScan scan = sources.scan();
    boolean asCompose = fixedFormat.equals(Optional.of(FileFormat.COMPOSE));
    if (scan.needsCompose()) {
      return readWithComposeOnly("only Compose can read these files", stack, profiles, fixedFormat);
    }
    if (asCompose && compose.isPresent()) {
      return compose.get().model(stack, profiles, warn);
    }
    Map<String, String> cliVariables = new HashMap<>(variables);
    for (String name :
        variables.keySet().stream().filter(CLI_CONTROL_VARIABLES.asMatchPredicate()).toList()) {
      cliVariables.remove(name);
      Pattern use =
          Pattern.compile("(?m)\\$\\{?" + name + "\\b|\\b" + name + "\\b(?!=|:[ \\t]*[^\\s,}])");
      if (scan.fileTexts().values().stream().anyMatch(use.asPredicate())) {
        return requireCompose("only Compose can take " + name + " from a file")
            .model(stack, profiles, warn);
      }
    }
    Optional<StackConfig> config = StackConfig.run(shell, sources, cliVariables);
    if (config.isEmpty()) {
      return requireCompose("no tool for Compose files is on the PATH")
          .model(stack, profiles, warn);
    }
    if (!config.get().succeeded()) {
      return readWithComposeOnly(config.get().failure(), stack, profiles, fixedFormat);
    }
    JsonNode stackModel = config.get().model(MissingNode.getInstance());
    // An error in a Compose file must not cause it to be read as a stack file.
    boolean needsCompose =
        fixedFormat.isEmpty()
            && FormatDetection.composeEvidence(stackModel).isPresent()
            && FormatDetection.swarmEvidence(stackModel).isEmpty();
    JsonNode composeModel = tryReadWithCompose(stack, profiles, needsCompose);
    ObjectNode model = config.get().model(composeModel);
    ClusterSpecs.restore(scan.volumes(), model); // keys of cluster volumes that the CLI drops
    // If both tools accept the files and nothing is specific to Swarm, use Compose's model.
    String acceptedBy = compose.isPresent() && !composeModel.isObject() ? "stack" : "both";
    if (asCompose
        || (fixedFormat.isEmpty()
            && acceptedBy.equals("both")
            && FormatDetection.swarmEvidence(model).isEmpty())) {
      return (composeModel instanceof ObjectNode read ? read : withoutCompose(model))
          .put(FormatDetection.ACCEPTED_BY, acceptedBy);
    }
    restoreEmptyValues(model, composeModel, variables.keySet());
    Builds.copyBuildSections(composeModel, model);
    if (composeModel.isObject() && !compose.orElseThrow().isVersion1()) {
      ParserDifferences.report(model, composeModel, warn);
    } else {
      scan.droppedByStackConfig()
          .forEach(path -> warn.accept(path + ": ignored, as by docker stack deploy"));
    }
    return model.put(FormatDetection.ACCEPTED_BY, acceptedBy);
  }

  private ObjectNode readWithComposeOnly(
      String reason, String stack, List<String> profiles, Optional<FileFormat> fixedFormat)
      throws IOException {
    ObjectNode model = requireCompose(reason).model(stack, profiles, warn);
    if (fixedFormat.equals(Optional.of(FileFormat.STACK))) {
      sources
          .scan()
          .composeOnlyEnvLines()
          .forEach(location -> warn.accept(location + ": Compose interprets its quotes, $ and #"));
    }
    return model.put(FormatDetection.ACCEPTED_BY, "compose");
  }

  /** Accepts the Docker CLI's model in place of Compose's if the two are known to agree. */
  private ObjectNode withoutCompose(ObjectNode model) throws IOException {
    ComposeScan scan = sources.scan();
    Optional<String> disagreement =
        Stream.of(scan.composeOnlyEnvLines(), scan.droppedByStackConfig())
            .flatMap(Set::stream)
            .findFirst()
            .or(() -> Optional.of("several files").filter(_ -> sources.composeFiles().size() > 1));
    if (disagreement.isPresent()) {
      throw composeMissingError(
          "without --read-as stack, only Compose can read " + disagreement.get());
    }
    return model;
  }

  private JsonNode tryReadWithCompose(String stack, List<String> profiles, boolean required)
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
  private static void restoreEmptyValues(
      ObjectNode model, JsonNode composeModel, Set<String> envFileVariables) {
    composeModel
        .path("services")
        .forEachEntry(
            (name, service) -> {
              if (model.path("services").path(name).path("environment")
                  instanceof ObjectNode environment) {
                envFileVariables.stream()
                    .filter(key -> "".equals(service.path("environment").path(key).textValue()))
                    .filter(key -> !environment.path(key).asText().matches("''|\"\""))
                    .forEach(key -> environment.put(key, ""));
              }
            });
  }

  private ComposeTool requireCompose(String reason) throws IOException {
    return compose.orElseThrow(() -> composeMissingError(reason));
  }

  private static IOException composeMissingError(String reason) {
    return new IOException(
        reason
            + "; "
            + ProcessContext.INSTALL_COMPOSE_HINT
            + ", or Debian's package docker-compose");
  }

  private Map<String, String> parseEnvFiles() throws IOException {
    Map<String, String> variables = new HashMap<>();
    for (Map.Entry<Path, String> file : sources.envFiles().entrySet()) {
      Optional<Integer> line = EnvText.firstComplexLine(file.getValue());
      if (line.isPresent()) {
        throw composeMissingError(
            file.getKey() + ": line " + line.get() + " is more than a plain NAME=VALUE");
      }
      variables.putAll(EnvText.literalValues(file.getValue()));
    }
    return variables;
  }
}
