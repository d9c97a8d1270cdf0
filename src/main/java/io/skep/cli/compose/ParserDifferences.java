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
final class ParserDifferences {
  /** Keys that the two tools print in different forms, and that cannot be compared directly. */
  private static final Set<String> INCOMPARABLE_KEYS =
      Set.of("build", "depends_on", "devices", "shm_size", "extra_hosts", "ports");

  /** Defaults and spellings that only one of the tools prints. */
  private static final Pattern IGNORED_ENTRIES =
      Pattern.compile(
          "(?s)(secrets|configs)\\.mode=.*|volumes\\.bind\\.create_host_path=.*|([^=]*\\.)?x-.*");

  private ParserDifferences() {}

  static void report(JsonNode stackModel, JsonNode composeModel, Consumer<String> warn) {
    Set<String> paths = new TreeSet<>();
    for (String section : List.of("services", "networks", "volumes", "secrets", "configs")) {
      for (Map.Entry<String, JsonNode> object : composeModel.path(section).properties()) {
        String key = object.getKey();
        Set<String> stackEntries = flatten(key, stackModel.path(section).path(key));
        Set<String> composeEntries = flatten(key, object.getValue());
        Stream.concat(stackEntries.stream(), composeEntries.stream())
            .filter(
                flatEntry -> stackEntries.contains(flatEntry) != composeEntries.contains(flatEntry))
            .forEach(
                flatEntry -> paths.add(section + "." + key + "." + flatEntry.split("=", 2)[0]));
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
  private static Set<String> flatten(String key, JsonNode object) {
    Set<String> entries = new HashSet<>();
    object
        .propertyStream()
        .filter(entry -> !INCOMPARABLE_KEYS.contains(entry.getKey()))
        .forEach(entry -> collect(entry.getKey(), entry.getValue(), entries));
    for (JsonNode port : object.path("ports")) {
      StackConfig.published(port)
          .forEach(number -> entries.add("ports=" + number + ":" + StackConfig.target(port)));
    }
    for (JsonNode secret : object.path("secrets")) {
      entries.remove("secrets.target=/run/secrets/" + secret.path("source").asText());
    }
    if (object.path("entrypoint").isArray()) {
      entries.add("entrypoint");
    }
    entries.remove("name=" + key); // the default name
    entries.removeIf(IGNORED_ENTRIES.asMatchPredicate());
    return entries;
  }

  private static void collect(String path, JsonNode json, Set<String> entries) {
    if (json.isObject()) {
      json.forEachEntry((key, value) -> collect(path + "." + key, value, entries));
    } else if (json.isArray()) {
      json.forEach(item -> collect(path, item, entries));
    } else if (path.matches("volumes\\.(source|target)")) {
      entries.add(path + "=" + json.asText().replaceFirst("/$", ""));
    } else if (!json.isNull()) {
      entries.add(
          path + "=" + (path.endsWith(".cpus") ? String.valueOf(json.asDouble()) : json.asText()));
    }
  }
}
