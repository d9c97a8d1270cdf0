package io.skep.compose;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.display.PlainText;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.container.ConfigReference;
import io.skep.model.spec.container.FileTarget;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.container.SecretReference;
import io.skep.model.stack.StackPayload;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Converts the secrets and configs (payloads) of a Compose file, and the references to them. The
 * client marks a file as unsent, with a reason, if a swarm cannot store it. A {@link Value} is a
 * node of the file, and collects its errors ({@code refuse}) and warnings ({@code ignore}). "V05
 * rules" apply to Compose projects, but not stack files, as converted by Skep 0.5.0 and later.
 * {@link LogDriver} is the type of any driver's name and options.
 */
final class SecretsAndConfigs {
  private static final long READABLE_BY_ALL = 0444;
  private static final long EXECUTABLE_BY_ALL = 0555;
  private static final String SECRETS_DIRECTORY = "/run/secrets/";

  private SecretsAndConfigs() {}

  static List<StackPayload> declared(Project project, String section, JsonNode contents) {
    Map<String, StackPayload> payloads = new TreeMap<>();
    for (Value declared : project.model().get(section).entries()) {
      String name = project.payloadName(declared);
      if (declared.get("external").flag()) {
        declared.forEachUnread((setting, _) -> setting.ignore("the object is external"));
        continue;
      }
      if (declared.has(PayloadFile.UNSENT_REASON)) {
        reportUnsent(project, section, declared);
        continue;
      }
      Map<String, String> options = Omitted.nullIfEmpty(declared.get("driver_opts").mapping());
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

  private static void reportUnsent(Project project, String section, Value declared) {
    Value file = declared.get("file");
    String reason = declared.get(PayloadFile.UNSENT_REASON).text();
    boolean isUsed =
        project.model().get("services").entries().stream()
            .flatMap(service -> service.get(section).items().stream())
            .anyMatch(item -> item.get("source").text().equals(declared.key()));
    if (!isUsed) {
      file.ignoreHarmless("it %s, and no service uses it".formatted(reason));
    } else if (isBindMounted(project, declared)) {
      file.warn(reason + "; " + KnownDifference.MOUNTED_FILE.text());
    } else {
      file.refuse("a file that a swarm can store, but it " + reason + "; use a bind mount");
    }
    declared.markHandled();
  }

  /** Whether the file is bind-mounted, as under Compose, because a swarm cannot store it. */
  private static boolean isBindMounted(Project project, Value declared) {
    return project.usesSkep05Rules() && declared.has(PayloadFile.UNSENT_REASON);
  }

  /** Returns the bind mounts for a service's secrets and configs that a swarm cannot store. */
  static List<Mount> mountsOf(Project project, Value service) {
    List<Mount> mounts = new ArrayList<>();
    for (String section : List.of("secrets", "configs")) {
      for (Value item : service.get(section).items()) {
        Value declared = declaration(project, section, item);
        if (isBindMounted(project, declared)) {
          String target = item.get("target").textOr(item.get("source").text());
          String directory = section.equals("secrets") ? SECRETS_DIRECTORY : "/";
          mounts.add(
              Mount.bind(
                  declared.get("file").requiredText("a path"),
                  target.startsWith("/") ? target : directory + target,
                  true));
          Stream.of("uid", "gid", "mode")
              .forEach(key -> item.get(key).ignoreHarmless("a mounted file keeps owner and mode"));
        }
      }
    }
    return mounts;
  }

  private static String content(String section, Value declared, JsonNode sentBase64) {
    // Read these keys, so that they are not reported as unsupported.
    declared.get("file").text();
    declared.get("environment").text();
    byte[] content = declared.get("content").text().getBytes(UTF_8);
    String expected = "at least one byte; an API request sends it as base64 in " + section;
    try {
      if (sentBase64.isTextual()) {
        content = Base64.getDecoder().decode(sentBase64.asText().replaceAll("[\r\n]", ""));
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
    // Compose, whose output has no version key, expands the default target to a full path.
    String impliedDirectory = project.model().has("version") ? "" : SECRETS_DIRECTORY;
    return storedReferences(
            project,
            "secrets",
            service,
            impliedDirectory,
            (file, name) -> new SecretReference(file, "", name))
        .sorted(Comparator.comparing(SecretReference::secretName))
        .toList();
  }

  static List<ConfigReference> configsOf(Project project, Value service) {
    return storedReferences(
            project,
            "configs",
            service,
            "",
            (file, name) -> new ConfigReference(file, null, "", name))
        .sorted(Comparator.comparing(ConfigReference::configName))
        .toList();
  }

  private static <T> Stream<T> storedReferences(
      Project project,
      String section,
      Value service,
      String impliedDirectory,
      BiFunction<FileTarget, String, T> reference) {
    List<T> all = new ArrayList<>();
    for (Value item : service.get(section).items()) {
      Value declared = declaration(project, section, item);
      if (!isBindMounted(project, declared)) {
        boolean isExecutable =
            project.usesSkep05Rules() && declared.get(PayloadFile.EXECUTABLE).flag();
        FileTarget file =
            file(item, impliedDirectory, isExecutable ? EXECUTABLE_BY_ALL : READABLE_BY_ALL);
        all.add(reference.apply(file, project.payloadName(declared)));
      }
    }
    return all.stream();
  }

  private static Value declaration(Project project, String section, Value reference) {
    return project.declaration(section, reference.get("source").text(), reference);
  }

  private static FileTarget file(Value reference, String impliedDirectory, long defaultMode) {
    String source = reference.get("source").text();
    String target = reference.get("target").textOr(source);
    return new FileTarget(
        target.equals(impliedDirectory + source) ? source : target,
        reference.get("uid").textOr("0"),
        reference.get("gid").textOr("0"),
        reference.get("mode").isSet() ? reference.get("mode").fileMode() : defaultMode);
  }
}
