package io.skep.cli.build;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.model.spec.container.ImageName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The services that have {@code build}, extracted into a separate Compose model (the files as a
 * JSON tree) with absolute paths. As in any model, {@code $$} stands for a dollar sign.
 */
public final class Builds {
  private final ObjectNode buildModel;
  private final Set<String> generatedNames = new TreeSet<>();

  /**
   * Extracts the builds, and modifies the given model: generates missing image names, and removes
   * the secrets that only builds use, so that they do not reach the swarm.
   */
  public Builds(ObjectNode model, String project, Path directory) {
    buildModel = model.objectNode();
    ObjectNode services = buildModel.putObject("services");
    for (Map.Entry<String, JsonNode> entry : model.path("services").properties()) {
      if (entry.getValue() instanceof ObjectNode service && service.hasNonNull("build")) {
        if (service.path("image").asText("").isEmpty()) {
          service.put("image", project + "-" + entry.getKey().toLowerCase(Locale.ROOT));
          generatedNames.add(service.path("image").asText());
        }
        ObjectNode copy = service.deepCopy().retain("image", "platform", "depends_on");
        services.set(
            entry.getKey(),
            copy.set("build", withAbsoluteContext(service.path("build"), directory)));
      }
    }
    extractBuildSecrets(model);
  }

  private ObjectNode withAbsoluteContext(JsonNode section, Path directory) {
    ObjectNode build =
        section instanceof ObjectNode keys
            ? keys.deepCopy()
            : buildModel.objectNode().put("context", section.asText());
    String context = build.path("context").asText("");
    if (!isRemote(context)) {
      Path base = Path.of(directory.toString().replace("$", "$$"));
      build.put("context", base.resolve(context).normalize().toString());
    }
    return build;
  }

  static boolean isRemote(String context) {
    return context.matches("(\\w[\\w+.-]*://|git@|github\\.com/).*");
  }

  private void extractBuildSecrets(ObjectNode model) {
    Set<String> usedInSwarm = new HashSet<>(model.path("volumes").findValuesAsText("secret"));
    model
        .path("services")
        .forEach(service -> usedInSwarm.addAll(service.path("secrets").findValuesAsText("source")));
    List<String> usedByBuilds =
        buildModel
            .path("services")
            .valueStream()
            .flatMap(service -> service.at("/build/secrets").valueStream())
            .map(secret -> secret.path("source").asText(secret.asText()))
            .toList();
    for (String key : usedByBuilds) {
      if (model.path("secrets").get(key) instanceof ObjectNode declared) {
        buildModel
            .withObjectProperty("secrets")
            .set(key, declared.deepCopy().retain("file", "environment"));
        if (!usedInSwarm.contains(key)) {
          model.withObjectProperty("secrets").remove(key);
        }
      }
    }
  }

  /** Copies the {@code build} sections into the Docker CLI's model, which drops some keys. */
  public static void copyBuildSections(JsonNode composeModel, ObjectNode model) {
    composeModel
        .path("services")
        .forEachEntry(
            (name, service) -> {
              if (service.has("build")
                  && model.path("services").get(name) instanceof ObjectNode to) {
                to.set("build", service.get("build"));
              }
            });
  }

  Set<String> generatedNames() {
    return generatedNames;
  }

  Set<String> images() {
    Set<String> images = new TreeSet<>();
    buildModel.path("services").forEach(service -> images.add(service.path("image").asText()));
    return images;
  }

  List<String> extraTags(String image) {
    return buildModel
        .path("services")
        .valueStream()
        .filter(service -> service.path("image").asText().equals(image))
        .flatMap(service -> service.at("/build/tags").valueStream())
        .map(JsonNode::asText)
        .distinct()
        .toList();
  }

  boolean dependsOnBuild(String name) {
    return dependencies(buildModel.path("services").path(name)).stream()
        .anyMatch(buildModel.path("services")::has);
  }

  private static List<String> dependencies(JsonNode service) {
    JsonNode dependsOn = service.path("depends_on");
    return dependsOn.isArray()
        ? dependsOn.valueStream().map(JsonNode::asText).toList()
        : dependsOn.propertyStream().map(Map.Entry::getKey).toList();
  }

  /** Returns the variables that supply build secrets and build arguments without a value. */
  Set<String> variables() {
    Set<String> names = new TreeSet<>();
    buildModel.path("secrets").forEach(secret -> names.add(secret.path("environment").asText()));
    buildModel
        .path("services")
        .valueStream()
        .flatMap(service -> service.at("/build/args").propertyStream())
        .filter(argument -> argument.getValue().isNull())
        .forEach(argument -> names.add(argument.getKey()));
    return names;
  }

  /**
   * Returns the model with one service per image, in dependency order, because a Dockerfile may
   * start from the image of a dependency. Throws if two different builds have the same image.
   */
  ObjectNode ordered() throws IOException {
    ObjectNode ordered = buildModel.deepCopy();
    ObjectNode services = ordered.putObject("services");
    Set<String> seen = new HashSet<>();
    Map<String, String> serviceByImage = new HashMap<>();
    for (Map.Entry<String, JsonNode> service : buildModel.path("services").properties()) {
      add(service.getKey(), services, seen, serviceByImage);
    }
    return ordered;
  }

  private void add(
      String name, ObjectNode services, Set<String> seen, Map<String, String> serviceByImage)
      throws IOException {
    if (!(buildModel.path("services").get(name) instanceof ObjectNode service) || !seen.add(name)) {
      return;
    }
    for (String other : dependencies(service)) {
      add(other, services, seen, serviceByImage);
    }
    String image = service.path("image").asText();
    String first = serviceByImage.putIfAbsent(ImageName.familiar(image), name);
    if (first == null) {
      services.set(name, service.deepCopy().without("depends_on"));
    } else if (!services.path(first).path("build").equals(service.path("build"))) {
      throw new IOException(
          "services.%s.image: %s (expected: another name, since %s builds it differently)"
              .formatted(name, image, first));
    }
  }
}
