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
  static final Set<String> CANCEL_FIELDS = Set.of("message", "rollback");
  // overlap: update services while their dependencies are still monitored. plan: the fingerprint of
  // a previewed plan. takeOver: replace the containers of a Compose project. commit: the version of
  // the sources. allowPending: continue although tasks fit on no node.
  static final Set<String> UNDO_FIELDS =
      union(CANCEL_FIELDS, "commit", "timeout", "allowPending", "overlap", "plan");
  static final Set<String> OPERATION_FIELDS =
      Set.of("services", "message", "timeout", "allowPending", "overlap", "plan");
  static final Set<String> DEPLOY_FIELDS =
      union(
          UNDO_FIELDS,
          "compose",
          "readAs",
          "secrets",
          "configs",
          "registryAuth",
          "images",
          "keepDigests",
          "prune",
          "takeOver");

  private static final int MAX_TEXT_LENGTH = 10_000;
  private static final Duration MAX_TIMEOUT = Duration.ofDays(30);

  private static Set<String> union(Set<String> some, String... more) {
    return Stream.concat(some.stream(), Stream.of(more)).collect(Collectors.toUnmodifiableSet());
  }

  /** Rejects unknown fields, because a misspelt option would be silently ignored. */
  static DeployBody of(JsonNode json, Set<String> fields) {
    if (!json.isObject()) {
      throw invalid("body", json.getNodeType(), "an object");
    }
    json.fieldNames()
        .forEachRemaining(
            name -> {
              if (!fields.contains(name)) {
                throw invalid("field", name, "one of " + String.join(", ", new TreeSet<>(fields)));
              }
            });
    return new DeployBody(json);
  }

  DeploymentSpec spec(SwarmView view, String stack, @Nullable DeploymentId undoes) {
    Boolean overlap = json.hasNonNull("overlap") ? flag("overlap", false) : null;
    if (overlap != null && !view.supports(Feature.OVERLAP_OPTION)) {
      throw ErrorResponses.of(Feature.OVERLAP_OPTION.unsupportedRejection());
    }
    String timeoutText = text("timeout");
    Duration timeout =
        timeoutText.isEmpty()
            ? DeploymentSpec.DEFAULT_TIMEOUT
            : DurationText.parse(timeoutText)
                .filter(it -> it.toSeconds() > 0 && it.compareTo(MAX_TIMEOUT) <= 0)
                .orElseThrow(
                    () -> invalid("timeout", timeoutText, "a duration from 1s to 30d, such as 5m"));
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

  /** Returns where the files came from; "filled" lists the non-empty bind sources on the client. */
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
    object("images")
        .forEachEntry(
            (image, distribution) -> images.put(image, parseDistribution(image, distribution)));
    Map<String, String> credentials = new HashMap<>();
    object("registryAuth")
        .forEachEntry(
            (image, auth) -> {
              if (!auth.isTextual()) {
                throw invalid(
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
        !format.equals(FileFormat.STACK.id()), // whether to keep anonymous volumes
        new KeptImages( // which services keep their image although its tag has moved
            format.equals(FileFormat.COMPOSE.id()),
            flag("takeOver", false),
            new DeployBody(json.path("compose")).flag(StackSpec.UPDATE_IMAGES, false)));
  }

  /** Returns which images the client has built, and which a registry has "refused" to resolve. */
  ImageHints imageHints() {
    DeployBody hints = new DeployBody(new DeployBody(json.path("compose")).object(ImageHints.KEY));
    String build = hints.text("build");
    if (!build.isEmpty() && !BuildTag.matches(BuildTag.forImage("any", build))) {
      throw invalid(
          "build", PlainText.quoted(build), "SECONDS-ID, with 12 hexadecimal digits as ID");
    }
    Map<String, String> refusals = new HashMap<>();
    DeployBody refused = new DeployBody(hints.object("refused"));
    refused.json().fieldNames().forEachRemaining(image -> refusals.put(image, refused.text(image)));
    return new ImageHints(
        hints
            .field("built", JsonNode::isArray, "a list of images")
            .valueStream()
            .map(JsonNode::asText)
            .collect(Collectors.toSet()),
        hints.text("node"),
        build,
        json.at("/compose/services")
            .valueStream()
            .filter(service -> service.has("build"))
            .map(service -> service.path("image").asText())
            .collect(Collectors.toSet()),
        refusals,
        hints.flag("resolve", true));
  }

  static StackOptions.Resolved parseDistribution(String image, JsonNode distribution) {
    String digest = distribution.at("/Descriptor/digest").asText();
    if (!digest.matches("[a-z0-9]+:[0-9a-f]{32,128}")) {
      throw invalid(
          "digest of " + image, "'" + digest + "'", "the answer of GET /distribution/{name}/json");
    }
    // Like Docker's client, drop the architecture "arm", because nodes report "armv7l" and so on.
    return new StackOptions.Resolved(
        digest,
        distribution
            .path("Platforms")
            .valueStream()
            .map(
                each ->
                    new Platform(
                        emptyToNull(
                            each.path("architecture").asText().replaceFirst("(?i)^arm$", "")),
                        emptyToNull(each.path("os").asText())))
            .toList());
  }

  private static @Nullable String emptyToNull(String text) {
    return text.isEmpty() ? null : text;
  }

  String text(String name) {
    String text = field(name, JsonNode::isTextual, "a string").asText("");
    if (text.length() > MAX_TEXT_LENGTH) {
      throw invalid(name, text.length() + " characters", "at most " + MAX_TEXT_LENGTH);
    }
    return text.strip();
  }

  boolean flag(String name, boolean defaultValue) {
    return field(name, JsonNode::isBoolean, "true or false").asBoolean(defaultValue);
  }

  private JsonNode object(String name) {
    return field(name, JsonNode::isObject, "an object");
  }

  private JsonNode field(String name, Predicate<JsonNode> isValid, String expected) {
    JsonNode value = json.path(name);
    if (json.hasNonNull(name) && !isValid.test(value)) {
      throw invalid(
          name,
          value.isContainerNode() || name.equals("registryAuth") ? value.getNodeType() : value,
          expected);
    }
    return value;
  }

  private static ApiException invalid(String name, Object value, String expected) {
    return new ApiException(400, "%s: %s (expected: %s)".formatted(name, value, expected));
  }
}
