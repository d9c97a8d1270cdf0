package io.skep.api.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.Json;
import java.util.List;
import java.util.Map;

/** Adds the errors, headers and integer format that the YAML files would otherwise repeat. */
final class CommonDefinitions {
  /** The errors that any request can get. */
  private static final List<Map.Entry<String, String>> ERRORS =
      List.of(
          Map.entry("400", "Invalid"),
          Map.entry("401", "Unauthenticated"),
          Map.entry("403", "Forbidden"),
          Map.entry("503", "Unavailable"),
          Map.entry("default", "Failed"));

  /** Maps a shared request parameter to the response header that comes with it. */
  private static final Map<String, String> HEADERS =
      Map.of(
          "#/components/parameters/Stale", "X-Skep-Stale",
          "#/components/parameters/AsOf", "X-Skep-As-Of",
          "#/components/parameters/IdempotencyKey", "Idempotency-Replayed");

  private CommonDefinitions() {}

  static void addTo(ObjectNode document) {
    document.path("paths").forEach(path -> path.forEach(CommonDefinitions::addCommonResponses));
    widenIntegers(document);
  }

  private static void addCommonResponses(JsonNode operation) {
    ObjectNode responses = operation.withObjectProperty("responses");
    ERRORS.forEach(
        error -> responses.putIfAbsent(error.getKey(), reference("responses", error.getValue())));
    for (JsonNode parameter : operation.path("parameters")) {
      String header = HEADERS.get(parameter.path("$ref").asText());
      if (header != null) {
        responses
            .propertyStream()
            .filter(response -> response.getKey().startsWith("2"))
            .map(response -> response.getValue().withObjectProperty("headers"))
            .forEach(headers -> headers.set(header, reference("headers", header)));
      }
    }
  }

  private static ObjectNode reference(String kind, String name) {
    return Json.object().put("$ref", "#/components/" + kind + "/" + name);
  }

  /** Marks integers as int64: generators default to 32 bits, too few for sizes and indexes. */
  private static void widenIntegers(JsonNode node) {
    JsonNode type = node.path("type");
    if (node instanceof ObjectNode schema
        && (type.isArray() ? type.path(0) : type).asText().equals("integer")) {
      schema.put("format", "int64");
    }
    node.forEach(CommonDefinitions::widenIntegers);
  }
}
