package io.skep.compose;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.display.PlainText;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.container.ConfigReference;
import io.skep.model.spec.container.FileTarget;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.container.SecretReference;
import io.skep.model.stack.StackPayload;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Converts secrets and configs, and the references of services to them. */
final class Payloads {
  private static final long READABLE_BY_ALL = 0444;

  private Payloads() {}

  static List<StackPayload> declared(Project project, String section, JsonNode contents) {
    Map<String, StackPayload> payloads = new TreeMap<>();
    for (Value declared : project.model().get(section).entries()) {
      String name = project.payload(declared);
      if (declared.get("external").flag()) {
        declared.forEachUnread((setting, _) -> setting.ignore("the object is external"));
        continue;
      }
      Map<String, String> options = Omitted.ifEmpty(declared.get("driver_opts").mapping());
      PayloadSpec spec =
          new PayloadSpec(
              name,
              project.labels(declared),
              declared.get("driver").ifSet(driver -> new LogDriver(driver.text(), options)),
              declared.get("template_driver").ifSet(driver -> new LogDriver(driver.text(), null)));
      StackPayload payload =
          new StackPayload(spec, content(section, declared, contents.path(declared.key())));
      if (!payloads.computeIfAbsent(name, _ -> payload).equals(payload)) {
        declared
            .get("name")
            .refuse(PlainText.quoted(name), "a name that no other of the " + section + " has");
      }
    }
    return List.copyOf(payloads.values());
  }

  private static String content(String section, Value declared, JsonNode sent) {
    declared.get("file").text();
    declared.get("environment").text();
    byte[] content = declared.get("content").text().getBytes(UTF_8);
    String expected = "at least one byte; a request has it in base64 in its field " + section;
    try {
      if (sent.isTextual()) {
        content = Base64.getDecoder().decode(sent.asText().replaceAll("[\r\n]", ""));
      }
    } catch (IllegalArgumentException e) {
      declared.refuse("content that is not base64", expected);
    }
    if (content.length == 0 && !declared.get("driver").isSet()) {
      declared.refuse("no content", expected);
    }
    return Base64.getEncoder().encodeToString(content);
  }

  static List<SecretReference> secretsOf(Project project, Value service) {
    // Compose, whose models have no version, spells out the default target.
    String implied = project.model().has("version") ? "" : "/run/secrets/";
    return service.get("secrets").items().stream()
        .map(item -> new SecretReference(file(item, implied), "", name(project, "secrets", item)))
        .sorted(Comparator.comparing(SecretReference::secretName))
        .toList();
  }

  static List<ConfigReference> configsOf(Project project, Value service) {
    return service.get("configs").items().stream()
        .map(item -> new ConfigReference(file(item, ""), null, "", name(project, "configs", item)))
        .sorted(Comparator.comparing(ConfigReference::configName))
        .toList();
  }

  private static String name(Project project, String section, Value reference) {
    return project.payload(project.declared(section, reference.get("source").text(), reference));
  }

  private static FileTarget file(Value reference, String impliedDirectory) {
    String source = reference.get("source").text();
    String target = reference.get("target").textOr(source);
    return new FileTarget(
        target.equals(impliedDirectory + source) ? source : target,
        reference.get("uid").textOr("0"),
        reference.get("gid").textOr("0"),
        reference.get("mode").isSet() ? reference.get("mode").mode() : READABLE_BY_ALL);
  }
}
