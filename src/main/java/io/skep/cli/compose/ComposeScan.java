package io.skep.cli.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.skep.cli.client.ProjectContext;
import io.skep.compose.FileFormat;
import io.skep.external.files.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Scans Compose files before Docker's tools parse them. Finds the other text files that the tools
 * will open, and syntax that only Docker Compose can read.
 */
final class ComposeScan {
  private static final Pattern VARIABLE = Pattern.compile("\\$(\\{[^}]*}+|\\w+)");
  private static final Pattern NESTED_VARIABLE = Pattern.compile("\\$\\{[^}\"]*\\$[{\\w]");
  private static final Pattern INTERPRETED_LINE = // an env line with quotes, variables or spaces
      Pattern.compile("\\s*[^#=\\s][^=]*=([\\s\"'].*|.*(\\$|\\s#).*|.*\\s)");

  private final Map<Path, String> texts = new LinkedHashMap<>();
  private final Set<String> absoluteReferences = new TreeSet<>();
  private final Set<String> droppedByStackConfig = new TreeSet<>();
  private final Set<String> complexEnvLines = new TreeSet<>();
  private final Map<String, JsonNode> volumes = new TreeMap<>();
  private final Map<String, List<Path>> envFilesBySecret = new HashMap<>();

  /** The format (Compose or stack), project name and Docker context in the files, or empty. */
  private String declaredFormat = "";

  private String declaredName = "";
  private String declaredContext = "";
  private boolean needsCompose;

  /** Returns the text of each file, with LF line ends and no byte order mark. */
  Map<Path, String> fileTexts() {
    return texts;
  }

  /** Returns the file references that are absolute paths, as written. */
  Set<String> absoluteReferences() {
    return absoluteReferences;
  }

  String declaredFormat() {
    return declaredFormat;
  }

  String declaredName() {
    return declaredName;
  }

  String declaredContext() {
    return declaredContext;
  }

  /** Whether the files have syntax that {@code docker stack config} would refuse or misread. */
  boolean needsCompose() {
    return needsCompose;
  }

  Set<String> droppedByStackConfig() {
    return droppedByStackConfig;
  }

  /** Returns "line N of FILE" for each env file's first line that only Compose interprets. */
  Set<String> composeOnlyEnvLines() {
    return complexEnvLines;
  }

  /** Returns the last declaration of each top-level volume, as written. */
  Map<String, JsonNode> volumes() {
    return volumes;
  }

  /**
   * Returns the env files of the included file that declares a secret, with their text; later ones
   * override. Empty for a secret that the project's own files declare.
   */
  Map<Path, String> envFilesOf(String secret) {
    Map<Path, String> files = new LinkedHashMap<>();
    envFilesBySecret
        .getOrDefault(secret, List.of())
        .forEach(file -> files.put(file, texts.getOrDefault(file, "")));
    return files;
  }

  void addEnv(Path file, String text) {
    texts.put(file, text);
  }

  void addCompose(Path file, String text, Path directory) throws IOException {
    addCompose(file, text, directory, List.of());
  }

  private void addCompose(Path file, String text, Path directory, List<Path> env)
      throws IOException {
    if (texts.put(file, text) != null) {
      return;
    }
    YamlTree yaml;
    try {
      yaml = new YamlTree(text);
    } catch (IOException e) {
      // Leave it to Docker's tools to report invalid YAML.
      declaredContext = ProjectContext.ofText(text).orElse(declaredContext);
      return;
    }
    needsCompose |=
        yaml.hasMergeTags() || yaml.documents().stream().filter(JsonNode::isObject).count() > 1;
    for (JsonNode document : yaml.documents()) {
      declaredFormat = document.path(FileFormat.KEY).asText(declaredFormat);
      needsCompose |=
          document.has("name")
              || document.has("include")
              || NESTED_VARIABLE.matcher(document.toString().replace("$$", "")).find();
      document.path("services").forEachEntry(this::recordDroppedKeys);
      document.path("volumes").forEachEntry(volumes::put);
      String name = document.path("name").asText(declaredName);
      String context = document.path(ProjectContext.KEY).asText(declaredContext);
      followReferences(document, directory, env);
      document.path("secrets").forEachEntry((key, _) -> envFilesBySecret.putIfAbsent(key, env));
      // Restore both, because the name and context of an included file do not count.
      declaredName = name;
      declaredContext = context;
    }
  }

  private void recordDroppedKeys(String name, JsonNode service) {
    if (service.has("oom_score_adj")) {
      droppedByStackConfig.add("services." + name + ".oom_score_adj");
    }
    if (Set.of("[]", "\"\"").contains(service.path("entrypoint").toString())) {
      droppedByStackConfig.add("services." + name + ".entrypoint");
    }
    if (service
        .path("volumes")
        .valueStream()
        .anyMatch(each -> each.asText().matches(".*[:,][zZ](,.*)?"))) {
      droppedByStackConfig.add("services." + name + ".volumes.bind.selinux");
    }
  }

  private void followReferences(JsonNode document, Path directory, List<Path> env)
      throws IOException {
    for (String key : List.of("env_file", "label_file")) {
      for (JsonNode reference : document.findValues(key)) {
        followEnv(reference, directory);
      }
    }
    for (JsonNode include : document.path("include")) {
      List<Path> files = files(include, directory);
      for (Path file : files) {
        Path projectDirectory =
            directory.resolve(
                include
                    .path("project_directory")
                    .asText(String.valueOf(files.getFirst().getParent())));
        TextNode defaultEnvFile = TextNode.valueOf(".env");
        List<Path> includeEnv =
            include.has("env_file")
                ? files(include.path("env_file"), directory)
                : files(defaultEnvFile, projectDirectory);
        addCompose(
            file,
            TextFile.read(file),
            projectDirectory,
            Stream.concat(includeEnv.stream(), env.stream()).toList());
        followEnv(defaultEnvFile, projectDirectory);
      }
    }
    // Follow "extends" last: each file is scanned only once, and an include needs its env files.
    for (JsonNode base : document.path("services").findValues("extends")) {
      for (Path file : files(base.path("file"), directory)) {
        addCompose(file, TextFile.read(file), Objects.requireNonNull(file.getParent()));
      }
    }
  }

  private void followEnv(JsonNode reference, Path directory) throws IOException {
    for (Path file : files(reference, directory)) {
      String text = EnvText.read(file);
      texts.putIfAbsent(file, text);
      List<String> lines = text.lines().toList();
      IntStream.range(0, lines.size())
          .filter(i -> INTERPRETED_LINE.matcher(lines.get(i)).matches())
          .limit(1)
          .forEach(i -> complexEnvLines.add("line " + (i + 1) + " of " + file));
    }
  }

  private List<Path> files(JsonNode reference, Path directory) {
    if (reference.isArray()) {
      return reference.valueStream().flatMap(item -> files(item, directory).stream()).toList();
    }
    if (reference.isObject()) {
      return files(reference.path("path"), directory);
    }
    String name = reference.asText();
    if (name.contains("$")) {
      return candidates(VARIABLE.matcher(name).replaceAll("*"), directory);
    }
    Path file = directory.resolve(name).normalize();
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      return List.of();
    }
    if (name.startsWith("/")) {
      absoluteReferences.add(name);
    }
    return List.of(file);
  }

  /** Returns the text files that match a name in which each variable was replaced by "*". */
  private static List<Path> candidates(String name, Path directory) {
    Stream<Path> found = name.startsWith("/") ? Stream.empty() : Stream.of(directory);
    for (String part : name.split("/", -1)) {
      String pattern = Pattern.quote(part).replace("*", "\\E.*\\Q");
      found =
          found.flatMap(
              parent ->
                  part.contains("*")
                      ? Stream.ofNullable(
                              parent.toFile().list((_, entry) -> entry.matches(pattern)))
                          .flatMap(Stream::of)
                          .map(parent::resolve)
                      : Stream.of(parent.resolve(part)));
    }
    return found.map(Path::normalize).filter(ComposeScan::isText).toList();
  }

  private static boolean isText(Path file) {
    try {
      return Files.isRegularFile(file) && !TextFile.read(file).isEmpty();
    } catch (IOException e) {
      return false;
    }
  }
}
