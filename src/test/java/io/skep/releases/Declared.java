package io.skep.releases;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.openapi.OpenApi;
import io.skep.docs.Labels;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the source tree in the working directory offers, as lines. A later version keeps a release's
 * promise if it has all of the release's lines.
 */
final class Declared {
  private static final Set<String> METHODS = Set.of("get", "head", "post", "put", "delete");

  private Declared() {}

  /** The options that the launcher parses itself. */
  static SortedSet<String> launcherFlags() {
    String cases =
        String.join(
            "\n", find("(?m)^ +-[^)\\n]*\\)", "deploy/launcher/quickstart.sh", MatchResult::group));
    return Pattern.compile("--?[a-z][a-z-]*")
        .matcher(cases)
        .results()
        .map(flag -> "skep quickstart " + flag.group())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The routes that the package {@code api} adds with a literal path. */
  static SortedSet<String> routesInSource() {
    return find(
        "\\.(get|head|post|put|delete)\\(\\s*\"(/[^\"]*)\",",
        "src/main/java/io/skep/api",
        route -> route.group(1).toUpperCase(Locale.ROOT) + " " + unnamed(route.group(2)));
  }

  /**
   * The operations of the OpenAPI document, each also with its parameters and its body's fields.
   */
  static SortedSet<String> operations() {
    // The releases up to 0.2.0 have it as one file.
    Path single = Path.of("src/main/resources/io/skep/api/openapi.json");
    JsonNode document = Files.exists(single) ? LocalDaemon.json(read(single)) : OpenApi.build();
    SortedSet<String> lines = new TreeSet<>();
    for (var path : document.path("paths").properties()) {
      for (String method : METHODS.stream().filter(path.getValue()::has).toList()) {
        String route = method.toUpperCase(Locale.ROOT) + " " + unnamed(path.getKey());
        JsonNode operation = path.getValue().path(method);
        lines.add(route);
        operation
            .path("parameters")
            .valueStream()
            .map(parameter -> resolved(document, parameter))
            .filter(parameter -> !parameter.path("in").asText().equals("path"))
            .map(parameter -> parameter.path("in").asText() + " " + parameter.path("name").asText())
            .forEach(parameter -> lines.add(route + " " + parameter));
        resolved(document, operation.at("/requestBody/content/application~1json/schema"))
            .path("properties")
            .properties()
            .forEach(field -> lines.add(route + " body " + field.getKey()));
      }
    }
    return lines;
  }

  private static JsonNode resolved(JsonNode document, JsonNode node) {
    return node.has("$ref") ? document.at(node.path("$ref").asText().substring(1)) : node;
  }

  /** The names of a path's variables are not part of the promise. */
  static String unnamed(String path) {
    return path.replaceAll("\\{[^}]*}", "{}");
  }

  /** Skep's own labels, and those of Docker that it sets. */
  static SortedSet<String> labels() {
    SortedSet<String> labels =
        find("\"(com\\.docker\\.(?:swarm|stack)[a-z.]*)\"", "src/main/java", name -> name.group(1));
    labels.addAll(Labels.inSource());
    return labels;
  }

  static SortedSet<String> metricNames() {
    return find("\"(skep_[a-z_]+)\"", "src/main/java/io/skep/api/health", name -> name.group(1));
  }

  /** The classes that log. */
  static SortedSet<String> loggers() {
    return find(
        "(?s)\\Apackage ([\\w.]+);.*?LoggerFactory\\.getLogger\\((\\w+)\\.class",
        "src/main/java",
        logger -> logger.group(1) + "." + logger.group(2));
  }

  static SortedSet<String> events() {
    return find(
        "entry\\([\\w.]+\\.class, \"([a-z-]+)\", (\\d+)\\)",
        "src/main/java/io/skep/journal/EventManifests.java",
        event -> event.group(1) + "/" + event.group(2));
  }

  private static SortedSet<String> find(
      String pattern, String below, Function<MatchResult, String> line) {
    Pattern wanted = Pattern.compile(pattern);
    try (Stream<Path> walk = Files.walk(Path.of(below))) {
      List<Path> files = walk.filter(Files::isRegularFile).toList();
      return files.stream()
          .flatMap(file -> wanted.matcher(read(file)).results())
          .map(line)
          .collect(Collectors.toCollection(TreeSet::new));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
