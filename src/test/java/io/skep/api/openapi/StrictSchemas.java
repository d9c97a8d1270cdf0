package io.skep.api.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Validates JSON with the schemas of the document. Unlike a client, it also refuses fields that are
 * not described.
 */
final class StrictSchemas {
  private static final String NAME = "urn:skep:openapi";

  private final SchemaRegistry registry;
  private final Map<String, Schema> loaded = new HashMap<>();

  StrictSchemas(JsonNode document) {
    JsonNode strict = document.deepCopy();
    tighten(strict);
    SchemaRegistryConfig config =
        SchemaRegistryConfig.builder().formatAssertionsEnabled(true).build();
    registry =
        SchemaRegistry.withDefaultDialect(
            SpecificationVersion.DRAFT_2020_12,
            builder ->
                builder.schemaRegistryConfig(config).schemas(Map.of(NAME, strict.toString())));
  }

  /** Returns what is wrong with a value, by the schema at this JSON pointer of the document. */
  List<String> faults(String pointer, JsonNode value) {
    return loaded
        .computeIfAbsent(
            pointer, first -> registry.getSchema(SchemaLocation.of(NAME + "#" + first)))
        .validate(value.toString(), InputFormat.JSON)
        .stream()
        .map(Object::toString)
        .toList();
  }

  private static void tighten(JsonNode node) {
    node.forEach(StrictSchemas::tighten);
    if (node instanceof ObjectNode schema && schema.path("type").asText().equals("object")) {
      if (!schema.has("oneOf") && !schema.has("additionalProperties")) {
        schema.put("additionalProperties", false);
      }
    }
    if (node instanceof ObjectNode schema && schema.has("discriminator")) {
      chooseByDiscriminator(schema);
    }
  }

  /** Makes a fault name the field that is wrong, instead of all choices that do not fit. */
  private static void chooseByDiscriminator(ObjectNode schema) {
    JsonNode discriminator = schema.remove("discriminator");
    String field = discriminator.path("propertyName").asText();
    ObjectNode words = schema.withObject("/properties/" + field);
    schema.remove("oneOf");
    schema.put("type", "object");
    words.putArray("enum");
    for (Map.Entry<String, JsonNode> choice : discriminator.path("mapping").properties()) {
      ObjectNode branch = schema.withArrayProperty("allOf").addObject();
      branch.withObject("/if/properties/" + field).put("const", choice.getKey());
      branch.putObject("then").set("$ref", choice.getValue());
      words.withArrayProperty("enum").add(choice.getKey());
    }
  }
}
