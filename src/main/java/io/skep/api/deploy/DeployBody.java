package io.skep.api.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.ApiException;
import io.skep.api.resource.ErrorResponses;
import io.skep.compose.FileFormat;
import io.skep.entity.deployment.DeploymentSpec;
import io.skep.model.DeploymentId;
import io.skep.model.Feature;
import io.skep.model.display.PlainText;
import io.skep.model.image.BuildTag;
import io.skep.model.input.DurationText;
import io.skep.model.spec.node.Platform;
import io.skep.model.stack.ProjectOrigin;
import io.skep.model.stack.StackSpec;
import io.skep.orchestrator.deploy.draft.ImageHints;
import io.skep.orchestrator.deploy.draft.KeptImages;
import io.skep.orchestrator.deploy.draft.StackOptions;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses the options in the body of a deployment request. Invalid options throw status 400. */
record DeployBody(JsonNode json) {
  static final Set<String> OF_CANCEL = Set.of("message", "rollback");
  static final Set<String> OF_UNDO =
      with(OF_CANCEL, "commit", "timeout", "allowPending", "overlap", "plan");
  static final Set<String> OF_OPERATION =
      Set.of("services", "message", "timeout", "allowPending", "overlap", "plan");
  static final Set<String> OF_DEPLOY =
      with(
          OF_UNDO,
          "compose",
          "readAs",
          "secrets",
          "configs",
          "registryAuth",
          "images",
          "keepDigests",
          "prune",
          "takeOver");

  private static final int LONGEST_TEXT = 10_000;
  private static final Duration LONGEST_TIMEOUT = Duration.ofDays(30);

  private static Set<String> with(Set<String> some, String... more) {
    return Stream.concat(some.stream(), Stream.of(more)).collect(Collectors.toUnmodifiableSet());
  }

  /** Rejects unknown fields, because a misspelt option would be silently ignored. */
  static DeployBody of(JsonNode json, Set<String> fields) {
    if (!json.isObject()) {
      throw wrong("body", json.getNodeType(), "an object");
    }
    json.fieldNames()
        .forEachRemaining(
            name -> {
              if (!fields.contains(name)) {
                throw wrong("field", name, "one of " + String.join(", ", new TreeSet<>(fields)));
              }
            });
    return new DeployBody(json);
  }

  DeploymentSpec spec(SwarmView view, String stack, @Nullable DeploymentId undoes) {
    Boolean overlap = json.hasNonNull("overlap") ? flag("overlap", false) : null;
    if (overlap != null && !view.allows(Feature.OVERLAP_OPTION)) {
      throw ErrorResponses.of(Feature.OVERLAP_OPTION.refusal());
    }
    String given = text("timeout");
    Duration timeout =
        given.isEmpty()
            ? DeploymentSpec.USUAL_TIMEOUT
            : DurationText.parse(given)
                .filter(it -> it.toSeconds() > 0 && it.compareTo(LONGEST_TIMEOUT) <= 0)
                .orElseThrow(
                    () -> wrong("timeout", given, "a duration from 1s to 30d, such as 5m"));
    return new DeploymentSpec(
            stack,
            text("message"),
            text("commit"),
            undoes,
            timeout.toSeconds(),
            flag("allowPending", false),
            flag("rollback", true))
        .withOverlap(overlap);
  }

  /** Returns the services to stop, start or restart; empty means the whole stack. */
  List<String> services() {
    JsonNode names =
        field(
            "services",
            list ->
                list.isArray()
                    && !list.isEmpty()
                    && list.valueStream().allMatch(JsonNode::isTextual),
            "a list of at least one name");
    return names.valueStream().map(JsonNode::asText).toList();
  }

  /** Returns the client's Compose project. Its name defaults to the name in the Compose model. */
  ProjectOrigin origin() {
    DeployBody origin =
        new DeployBody(new DeployBody(json.path("compose")).object(ProjectOrigin.KEY));
    String name = origin.text("name");
    return new ProjectOrigin(
        name.isEmpty() ? json.at("/compose/name").asText() : name,
        origin.text("directory"),
        origin
            .field("filled", JsonNode::isArray, "a list of paths")
            .valueStream()
            .map(JsonNode::asText)
            .collect(Collectors.toSet()),
        origin.text("node"));
  }

  StackOptions options(String format) {
    Map<String, StackOptions.Resolved> images = new HashMap<>();
    object("images").forEachEntry((image, answer) -> images.put(image, resolved(image, answer)));
    Map<String, String> credentials = new HashMap<>();
    object("registryAuth")
        .forEachEntry(
            (image, auth) -> {
              if (!auth.isTextual()) {
                throw wrong(
                    "registryAuth of " + image,
                    auth.getNodeType(),
                    "a string as in X-Registry-Auth");
              }
              credentials.put(image, auth.asText());
            });
    return new StackOptions(
        flag("prune", false),
        images,
        flag("keepDigests", false),
        credentials,
        !format.equals(FileFormat.STACK.word()),
        new KeptImages(
            format.equals(FileFormat.COMPOSE.word()),
            flag("takeOver", false),
            new DeployBody(json.path("compose")).flag(StackSpec.UPDATE_IMAGES, false)));
  }

  ImageHints imageHints() {
    DeployBody said = new DeployBody(new DeployBody(json.path("compose")).object(ImageHints.KEY));
    String build = said.text("build");
    if (!build.isEmpty() && !BuildTag.matches(BuildTag.of("any", build))) {
      throw wrong("build", PlainText.quoted(build), "SECONDS-ID, with 12 hexadecimal digits as ID");
    }
    Map<String, String> refusals = new HashMap<>();
    DeployBody refused = new DeployBody(said.object("refused"));
    refused.json().fieldNames().forEachRemaining(image -> refusals.put(image, refused.text(image)));
    return new ImageHints(
        said.field("built", JsonNode::isArray, "a list of images")
            .valueStream()
            .map(JsonNode::asText)
            .collect(Collectors.toSet()),
        said.text("node"),
        build,
        json.at("/compose/services")
            .valueStream()
            .filter(service -> service.has("build"))
            .map(service -> service.path("image").asText())
            .collect(Collectors.toSet()),
        refusals,
        said.flag("resolve", true));
  }

  static StackOptions.Resolved resolved(String image, JsonNode answer) {
    String digest = answer.at("/Descriptor/digest").asText();
    if (!digest.matches("[a-z0-9]+:[0-9a-f]{32,128}")) {
      throw wrong(
          "digest of " + image, "'" + digest + "'", "the answer of GET /distribution/{name}/json");
    }
    // Like Docker's client, drop the architecture "arm", because nodes report "armv7l" and so on.
    return new StackOptions.Resolved(
        digest,
        answer
            .path("Platforms")
            .valueStream()
            .map(
                each ->
                    new Platform(
                        named(each.path("architecture").asText().replaceFirst("(?i)^arm$", "")),
                        named(each.path("os").asText())))
            .toList());
  }

  private static @Nullable String named(String text) {
    return text.isEmpty() ? null : text;
  }

  String text(String name) {
    String text = field(name, JsonNode::isTextual, "a string").asText("");
    if (text.length() > LONGEST_TEXT) {
      throw wrong(name, text.length() + " characters", "at most " + LONGEST_TEXT);
    }
    return text.strip();
  }

  boolean flag(String name, boolean usual) {
    return field(name, JsonNode::isBoolean, "true or false").asBoolean(usual);
  }

  private JsonNode object(String name) {
    return field(name, JsonNode::isObject, "an object");
  }

  private JsonNode field(String name, Predicate<JsonNode> fits, String expected) {
    JsonNode value = json.path(name);
    if (json.hasNonNull(name) && !fits.test(value)) {
      throw wrong(
          name,
          value.isContainerNode() || name.equals("registryAuth") ? value.getNodeType() : value,
          expected);
    }
    return value;
  }

  private static ApiException wrong(String name, Object value, String expected) {
    return new ApiException(400, "%s: %s (expected: %s)".formatted(name, value, expected));
  }
}
