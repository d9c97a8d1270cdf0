package io.skep.docs;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A route as {@code openapi.json} describes it. */
record Operation(String method, String path, JsonNode json) {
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
    for (JsonNode entry : json.path("parameters")) {
      JsonNode parameter = resolved(document, entry);
      if (entry.has("$ref") && !parameter.path("in").asText().equals("path")) {
        shared.add("`" + parameter.path("name").asText() + "`");
      } else if (parameter.has("description")) {
        details.add(
            detail(parameter.path("name").asText(), parameter.path("in").asText(), parameter));
      }
    }
    JsonNode body = json.at("/requestBody/content/application~1json/schema");
    resolved(document, body)
        .path("properties")
        .properties()
        .forEach(field -> details.add(detail(field.getKey(), "body", field.getValue())));
    if (!shared.isEmpty()) {
      details.add("Accepts " + String.join(", ", shared) + ".");
    }
    json.path("responses").properties().stream()
        .filter(response -> response.getKey().startsWith("2"))
        .forEach(ok -> details.add("Response " + ok.getKey() + ": " + description(ok.getValue())));
    return details;
  }

  private static JsonNode resolved(JsonNode document, JsonNode node) {
    return node.has("$ref") ? document.at(node.path("$ref").asText().substring(1)) : node;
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
