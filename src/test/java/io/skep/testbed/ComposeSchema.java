package io.skep.testbed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The keys of the Compose specification, from the schema in the installed Compose. A key is a path
 * without the names that a user chooses, such as {@code services.ports.target}.
 */
public record ComposeSchema(Set<String> keys) {
  /** Reads the schema out of the program. */
  public static ComposeSchema installed() throws IOException {
    String program =
        Files.readString(
            ComposeTools.directory().resolve("docker-compose"), StandardCharsets.ISO_8859_1);
    int start = program.lastIndexOf('{', program.indexOf("\"compose_spec.json\""));
    JsonNode schema = new ObjectMapper().readTree(program.substring(start));
    Set<String> keys = new TreeSet<>();
    collect(schema, schema, "", keys);
    return new ComposeSchema(keys);
  }

  private static void collect(JsonNode schema, JsonNode part, String prefix, Set<String> keys) {
    if (part.has("$ref")) {
      collect(schema, schema.at(part.path("$ref").asText().substring(1)), prefix, keys);
    }
    Stream.concat(
            Stream.of("oneOf", "anyOf", "allOf", "patternProperties")
                .flatMap(word -> part.path(word).valueStream()),
            Stream.of("items", "additionalProperties").map(part::path))
        .filter(JsonNode::isObject)
        .forEach(inner -> collect(schema, inner, prefix, keys));
    part.path("properties")
        .forEachEntry(
            (key, inner) -> {
              keys.add(prefix + key);
              collect(schema, inner, prefix + key + ".", keys);
            });
  }

  /** Returns the keys that a part of a file has, whose own key and a dot are the prefix. */
  public Set<String> keysIn(JsonNode part, String prefix) {
    Set<String> found = new TreeSet<>();
    if (part.isArray()) {
      part.forEach(item -> found.addAll(keysIn(item, prefix)));
    }
    part.forEachEntry(
        (name, value) -> {
          if (keys.contains(prefix + name)) {
            found.add(prefix + name);
            found.addAll(keysIn(value, prefix + name + "."));
          } else if (!name.startsWith("x-")) {
            found.addAll(keysIn(value, prefix));
          }
        });
    return found;
  }
}
