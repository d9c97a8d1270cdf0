package io.skep.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.UrlText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.util.ByteString;

/**
 * Parses the {@code filters} parameter in both its forms: {@code {"name":{"x":true}}} from the
 * Docker CLI, and {@code {"name":["x"]}} from other clients.
 */
public final class Filters {

  private static final String GO_VALUES_TYPE = "map[string]bool";

  private Filters() {}

  public static Map<String, List<String>> parse(String text, int errorStatus) {
    if (text.isEmpty()) {
      return Map.of();
    }
    JsonNode root = tree(text, errorStatus);
    if (root.isNull()) {
      return Map.of();
    }
    if (!root.isObject()) {
      throw wrongType(root, "map[string]map[string]bool", errorStatus);
    }
    Map<String, List<String>> filters = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> field : root.properties()) {
      filters.put(field.getKey(), values(field.getValue(), errorStatus));
    }
    return filters;
  }

  public static String encode(Map<String, List<String>> filters) {
    return UrlText.encode(Json.line(filters).utf8String().strip());
  }

  private static JsonNode tree(String text, int errorStatus) {
    try {
      return JsonBody.parse(ByteString.fromString(text), errorStatus);
    } catch (ApiException invalid) {
      throw "unexpected EOF".equals(invalid.getMessage())
          ? new ApiException(errorStatus, "unexpected end of JSON input")
          : invalid;
    }
  }

  private static List<String> values(JsonNode node, int errorStatus) {
    List<String> values = new ArrayList<>();
    if (node.isObject()) {
      for (Map.Entry<String, JsonNode> value : node.properties()) {
        if (!value.getValue().isBoolean()) {
          throw wrongType(value.getValue(), "bool", errorStatus);
        }
        values.add(value.getKey());
      }
    } else if (node.isArray()) {
      for (JsonNode value : node) {
        if (!value.isTextual()) {
          throw wrongType(node, GO_VALUES_TYPE, errorStatus);
        }
        values.add(value.textValue());
      }
    } else if (!node.isNull()) {
      throw wrongType(node, GO_VALUES_TYPE, errorStatus);
    }
    return values;
  }

  /** Imitates the error of Go's JSON decoder, which a Docker Engine would return. */
  private static ApiException wrongType(JsonNode node, String type, int status) {
    String kind =
        switch (node.getNodeType()) {
          case BOOLEAN -> "bool";
          case ARRAY -> "array";
          case NULL -> "null";
          case NUMBER -> "number";
          case STRING -> "string";
          case BINARY, MISSING, OBJECT, POJO -> "object";
        };
    return new ApiException(
        status, "json: cannot unmarshal " + kind + " into Go value of type " + type);
  }
}
