package io.skep.cli.build;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.model.spec.container.ImageName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rewrites a build to use base images that the same CLI command has just built. So far those images
 * have only temporary build tags, and their regular names still point to the previous version.
 *
 * @param tags the build tag of each such image, by its short name, without "docker.io/library/"
 */
record BaseImages(Map<String, String> tags) {
  private static final Pattern ARG = Pattern.compile("(?im)^[ \\t]*ARG[ \\t]+(.*)$");
  private static final Pattern ARG_DEFAULT = Pattern.compile("(\\w+)=(\"[^\"]*\"|'[^']*'|\\S*)");
  private static final Pattern VARIABLE =
      Pattern.compile("\\$(?:(\\w+)|\\{(\\w+)(?::?-([^}]*))?})");
  private static final Pattern STAGE = Pattern.compile("(?im)^[ \\t]*FROM\\s.*\\sAS[ \\t]+(\\S+)");
  private static final Pattern IMAGE_REFERENCE =
      Pattern.compile(
          "(?im)(^(?:\\xEF\\xBB\\xBF)?[ \\t]*FROM(?:[\\s\\\\]+--\\S+)*[\\s\\\\]+|--from=|--mount=\\S*?\\bfrom=)([^\\s,]+)");

  /**
   * Rewrites a Compose service's {@code build}, and writes a changed Dockerfile to {@code copy}.
   * Build arguments without a value take it from {@code variables}.
   */
  void applyTo(ObjectNode build, Path copy, UnaryOperator<String> variables) throws IOException {
    Map<String, String> arguments = new HashMap<>();
    build
        .path("args")
        .forEachEntry(
            (name, value) ->
                arguments.put(
                    name, value.isNull() ? variables.apply(name) : unescapeDollars(value)));
    if (build.get("additional_contexts") instanceof ObjectNode contexts) {
      for (Map.Entry<String, JsonNode> each : List.copyOf(contexts.properties())) {
        String image = each.getValue().asText().replaceFirst("^docker-image://", "");
        if (!image.equals(each.getValue().asText())) {
          contexts.put(
              each.getKey(),
              "docker-image://" + tags.getOrDefault(ImageName.familiar(image), image));
        }
      }
    }
    String context = unescapeDollars(build.path("context"));
    if (build.hasNonNull("dockerfile_inline")) {
      build.put(
          "dockerfile_inline",
          withBuildTags(unescapeDollars(build.path("dockerfile_inline")), arguments)
              .replace("$", "$$"));
    } else if (!Builds.isRemote(context)) {
      Path file =
          Path.of(context)
              .resolve(
                  build.hasNonNull("dockerfile")
                      ? unescapeDollars(build.path("dockerfile"))
                      : "Dockerfile");
      // Latin-1 preserves every byte. A missing file is left for the builder to report.
      String text =
          Files.isRegularFile(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
      String changed = withBuildTags(text, arguments);
      if (!changed.equals(text)) {
        Files.writeString(copy, changed, StandardCharsets.ISO_8859_1);
        Path ignoreFile = Path.of(file + ".dockerignore");
        if (Files.exists(ignoreFile)) {
          Files.copy(ignoreFile, Path.of(copy + ".dockerignore"));
        }
        build.put("dockerfile", copy.toString().replace("$", "$$"));
      }
    }
  }

  private static String unescapeDollars(JsonNode value) {
    return value.asText().replace("$$", "$");
  }

  /** Returns the Dockerfile with build tags in {@code FROM}, {@code --from} and {@code --mount}. */
  String withBuildTags(String dockerfile, Map<String, String> arguments) {
    Map<String, String> values = new HashMap<>(arguments);
    values.values().removeIf(String::isEmpty);
    ARG.matcher(dockerfile)
        .results()
        .flatMap(line -> ARG_DEFAULT.matcher(line.group(1)).results())
        .forEach(it -> values.putIfAbsent(it.group(1), expandVariables(it.group(2), values)));
    return IMAGE_REFERENCE
        .matcher(dockerfile)
        .replaceAll(
            found -> {
              String image = expandVariables(found.group(2), values);
              boolean isStage =
                  STAGE
                      .matcher(dockerfile.substring(0, found.start()))
                      .results()
                      .anyMatch(stage -> stage.group(1).equalsIgnoreCase(image));
              String tag = isStage ? null : tags.get(ImageName.familiar(image));
              return Matcher.quoteReplacement(tag == null ? found.group() : found.group(1) + tag);
            });
  }

  private static String expandVariables(String text, Map<String, String> values) {
    return VARIABLE
        .matcher(text.replaceAll("[\"']", ""))
        .replaceAll(
            it ->
                Matcher.quoteReplacement(
                    values.getOrDefault(
                        Objects.requireNonNullElse(it.group(1), it.group(2)),
                        Objects.requireNonNullElse(it.group(3), ""))));
  }
}
