package io.skep.cli.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.model.stack.ProjectOrigin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Adds the project's name, directory and non-empty bind mount sources to a Compose model. */
final class ProjectOrigins {
  private static final Pattern VARIABLE =
      Pattern.compile("\\$(?:\\{(\\w+)(?::?-([^}]*))?[^}]*}|(\\w+))");

  private ProjectOrigins() {}

  /** Takes the name from COMPOSE_PROJECT_NAME, else from the files, else from their directory. */
  static void addTo(ObjectNode model, ComposeSources sources, UnaryOperator<String> variable) {
    String fromEnvironment = variable.apply("COMPOSE_PROJECT_NAME");
    String declared = expandVariables(sources.scan().declaredName(), variable);
    // The sources are copies in a mirror directory, so map its path back to the user's.
    String directory = sources.withOriginalPaths(sources.directory().toString());
    String name =
        !fromEnvironment.isEmpty()
            ? fromEnvironment
            : !declared.isEmpty() ? declared : directory.replaceAll(".*/", "");
    ObjectNode origin =
        model
            .putObject(ProjectOrigin.KEY)
            .put("name", name.toLowerCase(Locale.ROOT).replaceAll("^[^a-z0-9]+|[^a-z0-9_-]", ""))
            .put("directory", fromEnvironment.isEmpty() ? directory : "");
    model
        .path("services")
        .valueStream()
        .flatMap(service -> service.path("volumes").valueStream())
        .filter(mount -> mount.path("type").asText().equals("bind"))
        .map(mount -> mount.path("source"))
        .map(JsonNode::asText)
        .distinct()
        .filter(ProjectOrigins::hasData)
        .forEach(origin.putArray("filled")::add); // "filled": non-empty sources
  }

  private static String expandVariables(String text, UnaryOperator<String> variable) {
    return VARIABLE
        .matcher(text)
        .replaceAll(
            found -> {
              String value = variable.apply(found.group(found.group(1) == null ? 3 : 1));
              return Matcher.quoteReplacement(
                  value.isEmpty() && found.group(2) != null ? found.group(2) : value);
            });
  }

  private static boolean hasData(String source) {
    try {
      Path path = Path.of(source);
      if (!Files.isDirectory(path)) {
        return Files.exists(path);
      }
      try (Stream<Path> entries = Files.list(path)) {
        return entries.anyMatch(entry -> !entry.getFileName().toString().startsWith(".git"));
      }
    } catch (IOException e) {
      return true; // Assume data, because a database's directory is often unreadable.
    } catch (InvalidPathException e) {
      return false;
    }
  }
}
