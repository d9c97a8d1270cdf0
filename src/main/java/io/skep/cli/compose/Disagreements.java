package io.skep.cli.compose;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.compose.FileFormat;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Names the keys that Compose reads differently from {@code docker stack deploy}. */
final class Disagreements {
  /** Keys whose meaning is the same, though the tools print them in different shapes. */
  private static final Set<String> SHAPES =
      Set.of("build", "depends_on", "devices", "shm_size", "extra_hosts");

  /** Defaults and spellings of only one tool. */
  private static final Pattern NOISE =
      Pattern.compile(
          "(?s)ports\\.(mode=ingress|protocol=tcp|published=.*)|(secrets|configs)\\.mode=.*|.*\\.create_host_path=.*|.*\\.x-.*|x-.*");

  private Disagreements() {}

  static void report(JsonNode stack, JsonNode composed, Consumer<String> warn) {
    List<String> paths = new ArrayList<>();
    stack
        .path("services")
        .forEachEntry(
            (name, service) -> {
              Set<String> ours = facts(service);
              Set<String> theirs = facts(composed.path("services").path(name));
              Stream.concat(ours.stream(), theirs.stream())
                  .filter(fact -> ours.contains(fact) != theirs.contains(fact))
                  .map(fact -> "services." + name + "." + fact.split("=", 2)[0])
                  .distinct()
                  .sorted()
                  .forEach(paths::add);
            });
    if (!paths.isEmpty()) {
      warn.accept(
          "%s: read as by docker stack deploy; Compose reads this differently. For its reading, add \"%s: compose\" to the file"
              .formatted(String.join(", ", paths), FileFormat.KEY));
    }
  }

  /** Returns {@code path=value} for each value, regardless of the order of lists. */
  private static Set<String> facts(JsonNode service) {
    Set<String> facts = new HashSet<>();
    service
        .propertyStream()
        .filter(entry -> !SHAPES.contains(entry.getKey()))
        .forEach(entry -> collect(entry.getKey(), entry.getValue(), facts));
    service
        .path("secrets")
        .forEach(
            secret ->
                facts.remove("secrets.target=/run/secrets/" + secret.path("source").asText()));
    if (service.path("entrypoint").isArray()) {
      facts.add("entrypoint");
    }
    facts.removeIf(NOISE.asMatchPredicate());
    return facts;
  }

  private static void collect(String path, JsonNode json, Set<String> facts) {
    if (json.isObject()) {
      json.forEachEntry((key, value) -> collect(path + "." + key, value, facts));
    } else if (json.isArray()) {
      json.forEach(item -> collect(path, item, facts));
    } else if (!json.isNull()) {
      facts.add(
          path + "=" + (path.endsWith(".cpus") ? String.valueOf(json.asDouble()) : json.asText()));
    }
  }
}
