package io.skep.docs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A route as {@code openapi.json} describes it. */
record Operation(String method, String path, JsonNode json) {
  static final Path FILE = Path.of("src/main/resources/io/skep/api/openapi.json");

  static JsonNode document() throws IOException {
    return new ObjectMapper().readTree(FILE.toFile());
  }

  static List<Operation> all(JsonNode document) {
    List<Operation> all = new ArrayList<>();
    for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
      for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
        String name = method.getKey().toUpperCase(Locale.ROOT);
        all.add(new Operation(name, path.getKey(), method.getValue()));
      }
    }
    return all;
  }

  String tag() {
    return json.at("/tags/0").asText();
  }

  /** Returns the described parameters, the fields of the body, and the successful response. */
  List<String> details(JsonNode document) {
    List<String> details = new ArrayList<>();
    List<String> shared = new ArrayList<>();
    for (JsonNode parameter : json.path("parameters")) {
      if (parameter.has("$ref")) {
        JsonNode target = document.at(parameter.path("$ref").asText().substring(1));
        shared.add("`" + target.path("name").asText() + "`");
      } else if (parameter.has("description")) {
        details.add(
            detail(parameter.path("name").asText(), parameter.path("in").asText(), parameter));
      }
    }
    json.at("/requestBody/content/application~1json/schema/properties")
        .properties()
        .forEach(field -> details.add(detail(field.getKey(), "body", field.getValue())));
    if (!shared.isEmpty()) {
      details.add("Accepts " + String.join(" and ", shared) + ".");
    }
    json.path("responses").properties().stream()
        .filter(response -> response.getKey().startsWith("2"))
        .forEach(ok -> details.add("Response " + ok.getKey() + ": " + description(ok.getValue())));
    return details;
  }

  private static String detail(String name, String place, JsonNode described) {
    return "`%s` (%s): %s".formatted(name, place, description(described));
  }

  private static String description(JsonNode described) {
    return Markdown.withCode(described.required("description").asText()) + ".";
  }

  @Override
  public String toString() {
    return method + " " + path;
  }
}
