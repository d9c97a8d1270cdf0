package io.skep.cli.compose;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Warns about the keys that Compose reads differently from {@code docker stack deploy}. */
final class Disagreements {
  /** Keys that the two tools print in different forms, and that cannot be compared directly. */
  private static final Set<String> SHAPES =
      Set.of("build", "depends_on", "devices", "shm_size", "extra_hosts", "ports");

  /** Defaults and spellings that only one of the tools prints. */
  private static final Pattern NOISE =
      Pattern.compile(
          "(?s)(secrets|configs)\\.mode=.*|volumes\\.bind\\.create_host_path=.*|([^=]*\\.)?x-.*");

  private Disagreements() {}

  static void report(JsonNode stack, JsonNode composed, Consumer<String> warn) {
    Set<String> paths = new TreeSet<>();
    for (String section : List.of("services", "networks", "volumes", "secrets", "configs")) {
      for (Map.Entry<String, JsonNode> object : composed.path(section).properties()) {
        String key = object.getKey();
        Set<String> ours = facts(key, stack.path(section).path(key));
        Set<String> theirs = facts(key, object.getValue());
        Stream.concat(ours.stream(), theirs.stream())
            .filter(fact -> ours.contains(fact) != theirs.contains(fact))
            .forEach(fact -> paths.add(section + "." + key + "." + fact.split("=", 2)[0]));
      }
    }
    if (!paths.isEmpty()) {
      warn.accept(
          String.join(", ", paths)
              + ": read as by docker stack deploy, which differs from Compose here;"
              + " --read-as compose changes that");
    }
  }

  /** Flattens an object to {@code path=value} entries, ignoring the order of lists. */
  private static Set<String> facts(String key, JsonNode object) {
    Set<String> facts = new HashSet<>();
    object
        .propertyStream()
        .filter(entry -> !SHAPES.contains(entry.getKey()))
        .forEach(entry -> collect(entry.getKey(), entry.getValue(), facts));
    for (JsonNode port : object.path("ports")) {
      StackConfig.published(port)
          .forEach(number -> facts.add("ports=" + number + ":" + StackConfig.target(port)));
    }
    for (JsonNode secret : object.path("secrets")) {
      facts.remove("secrets.target=/run/secrets/" + secret.path("source").asText());
    }
    if (object.path("entrypoint").isArray()) {
      facts.add("entrypoint");
    }
    facts.remove("name=" + key);
    facts.removeIf(NOISE.asMatchPredicate());
    return facts;
  }

  private static void collect(String path, JsonNode json, Set<String> facts) {
    if (json.isObject()) {
      json.forEachEntry((key, value) -> collect(path + "." + key, value, facts));
    } else if (json.isArray()) {
      json.forEach(item -> collect(path, item, facts));
    } else if (path.matches("volumes\\.(source|target)")) {
      facts.add(path + "=" + json.asText().replaceFirst("/$", ""));
    } else if (!json.isNull()) {
      facts.add(
          path + "=" + (path.endsWith(".cpus") ? String.valueOf(json.asDouble()) : json.asText()));
    }
  }
}
