package io.skep.compose;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.display.PlainText;
import io.skep.model.stack.StackSpec;
import java.util.List;
import java.util.Locale;

/**
 * The stack that a Compose model describes.
 *
 * @param warnings one line for each key that has no effect, or another than its author may expect
 */
public record ComposeStack(StackSpec spec, List<String> warnings) {
  /** Copies the list. */
  public ComposeStack {
    warnings = List.copyOf(warnings);
  }

  /**
   * Converts a model.
   *
   * @param body has the output of {@code docker compose config --format json} as {@code compose},
   *     and contents in base64 as {@code secrets} and {@code configs}, by their keys in the model
   * @throws ComposeRefused with all problems
   */
  public static ComposeStack of(String stack, JsonNode body) {
    Findings findings = new Findings();
    checkEnvelope(stack, body, findings);
    findings.throwIfRefused();
    Value model = new Value(body.path("compose"), findings);
    model.get("name").text();
    model.get("version").text();
    FileFormat format =
        switch (model.get(FileFormat.KEY).oneOf("stack", "compose")) {
          case null -> FileFormat.evidentIn(body.path("compose"));
          case "stack" -> FileFormat.STACK;
          default -> FileFormat.COMPOSE;
        };
    Project project = new Project(stack, model, format);
    Networks networks = new Networks(project);
    StackSpec spec =
        new StackSpec(
            stack,
            new Services(project, networks).read(),
            networks.used(),
            Payloads.declared(project, "secrets", body.path("secrets")),
            Payloads.declared(project, "configs", body.path("configs")),
            ClusterVolumes.declared(project));
    model.forEachUnread(UnsupportedKeys::report);
    findings.throwIfRefused();
    return new ComposeStack(spec, findings.warnings());
  }

  private static void checkEnvelope(String stack, JsonNode body, Findings findings) {
    if (!stack.matches("[a-zA-Z0-9][a-zA-Z0-9_.-]{0,62}")) {
      findings.refuse(
          "stack name",
          PlainText.quoted(stack)
              + " (expected: up to 63 letters, digits and _.-, first a letter or digit)");
    }
    if (!body.path("compose").isObject()) {
      findings.refuse(
          "compose",
          type(body.path("compose"))
              + " (expected: the object that docker compose config --format json prints)");
    }
    for (String key : List.of("secrets", "configs", "registryAuth")) {
      JsonNode part = body.path(key);
      if (body.hasNonNull(key)
          && !(part.isObject() && part.valueStream().allMatch(JsonNode::isTextual))) {
        findings.refuse(
            key, type(part) + " (expected: an object whose values are strings in base64)");
      }
    }
  }

  private static String type(JsonNode json) {
    return json.getNodeType().name().toLowerCase(Locale.ROOT);
  }
}
