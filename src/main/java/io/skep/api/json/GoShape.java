package io.skep.api.json;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.skep.api.http.ApiException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Adapts a JSON tree to a record with the rules of Go's decoder: names are case-insensitive,
 * unknown fields are dropped, {@code null} counts as missing, and the first value of a wrong type
 * is refused with Go's message.
 */
final class GoShape {
  private static final Map<Class<?>, Map<String, Field>> FIELDS = new ConcurrentHashMap<>();
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  /** The position of a value in the document, as Go's errors name it. */
  private record Position(String struct, String path) {
    Position field(Class<?> owner, String name) {
      return new Position(GoNames.unqualified(owner), path.isEmpty() ? name : path + "." + name);
    }
  }

  private record Field(String json, RecordComponent component) {}

  private static final Position ROOT = new Position("", "");

  private GoShape() {}

  /** Returns the tree with only the record's fields; a wrong type throws a 400 error. */
  static JsonNode normalize(JsonNode node, Class<? extends Record> type) {
    if (node.isNull()) {
      return NODES.objectNode();
    }
    return object(node, type, ROOT);
  }

  /** Whether a tree has a non-zero value in a field that the record does not have. */
  static boolean hasUnknownField(JsonNode node, Type type) {
    if (type instanceof ParameterizedType generic) {
      return generic.getRawType() == List.class
          && node.valueStream()
              .anyMatch(item -> hasUnknownField(item, generic.getActualTypeArguments()[0]));
    }
    if (!(type instanceof Class<?> record && record.isRecord())) {
      return false;
    }
    Map<String, Field> fields = FIELDS.computeIfAbsent(record, GoShape::fields);
    return node.propertyStream()
        .anyMatch(
            entry -> {
              Field field = fields.get(entry.getKey().toLowerCase(Locale.ROOT));
              return field == null
                  ? !isZero(entry.getValue())
                  : hasUnknownField(entry.getValue(), field.component().getGenericType());
            });
  }

  private static boolean isZero(JsonNode value) {
    return value.isContainerNode()
        ? value.valueStream().allMatch(GoShape::isZero)
        : value.isNull() || value.asText().matches("|0|false");
  }

  private static ObjectNode object(JsonNode node, Class<?> type, Position position) {
    if (!node.isObject()) {
      throw typeError(node, GoNames.goType(type), position);
    }
    Map<String, Field> fields = FIELDS.computeIfAbsent(type, GoShape::fields);
    ObjectNode normalized = NODES.objectNode();
    for (Map.Entry<String, JsonNode> entry : node.properties()) {
      Field field = fields.get(entry.getKey().toLowerCase(Locale.ROOT));
      if (field != null && !entry.getValue().isNull()) {
        Position at = position.field(type, field.json());
        normalized.set(field.json(), field(entry.getValue(), field.component(), at));
      }
    }
    return normalized;
  }

  private static JsonNode field(JsonNode node, RecordComponent component, Position position) {
    return GoNames.isInteger(component.getType())
        ? integer(node, GoNames.goType(component), position)
        : component.getType() == String.class
            ? text(node, GoNames.goType(component), position)
            : value(node, component.getGenericType(), position);
  }

  private static JsonNode value(JsonNode node, Type type, Position position) {
    if (type instanceof ParameterizedType generic) {
      Type[] arguments = generic.getActualTypeArguments();
      return generic.getRawType() == List.class
          ? list(node, arguments[0], type, position)
          : map(node, type, position);
    }
    if (type == String.class) {
      return text(node, "string", position);
    }
    if (type == boolean.class || type == Boolean.class) {
      return expect(node.isBoolean(), node, "bool", position);
    }
    if (type == Long.class) {
      return integer(node, "int64", position);
    }
    if (type == double.class) {
      return expect(node.isNumber(), node, "float32", position);
    }
    if (type instanceof Class<?> record && record.isRecord()) {
      return object(node, record, position);
    }
    throw new IllegalStateException("no Go type for " + type);
  }

  private static JsonNode list(JsonNode node, Type element, Type containerType, Position position) {
    if (!node.isArray()) {
      throw typeError(node, GoNames.goType(containerType), position);
    }
    ArrayNode normalized = NODES.arrayNode(node.size());
    for (JsonNode item : node) {
      normalized.add(item.isNull() ? zero(element) : value(item, element, position));
    }
    return normalized;
  }

  private static JsonNode zero(Type element) {
    if (element == String.class) {
      return TextNode.valueOf("");
    }
    return element instanceof ParameterizedType ? NODES.arrayNode() : NODES.objectNode();
  }

  private static JsonNode map(JsonNode node, Type containerType, Position position) {
    if (!node.isObject()) {
      throw typeError(node, GoNames.goType(containerType), position);
    }
    ObjectNode normalized = NODES.objectNode();
    for (Map.Entry<String, JsonNode> entry : node.properties()) {
      JsonNode value = entry.getValue();
      normalized.set(
          entry.getKey(), value.isNull() ? TextNode.valueOf("") : text(value, "string", position));
    }
    return normalized;
  }

  private static JsonNode text(JsonNode node, String goType, Position position) {
    return expect(node.isTextual(), node, goType, position);
  }

  private static JsonNode integer(JsonNode node, String goType, Position position) {
    boolean valid =
        node.isIntegralNumber()
            && node.canConvertToLong()
            && (GoNames.isSigned(goType) || node.longValue() >= 0)
            && node.longValue() <= GoNames.maximum(goType);
    return expect(valid, node, goType, position);
  }

  private static JsonNode expect(boolean valid, JsonNode node, String goType, Position position) {
    if (!valid) {
      throw typeError(node, goType, position);
    }
    return node;
  }

  private static ApiException typeError(JsonNode node, String goType, Position position) {
    // Go's message quotes a number only if the target type is numeric too.
    boolean mayBeNumeric = !goType.equals("string") && !goType.equals("bool");
    String kind =
        node.isNumber()
            ? mayBeNumeric
                    && (!goType.contains(".") || goType.equals("time.Duration"))
                    && !goType.contains("[")
                ? "number " + node.asText()
                : "number"
            : kind(node);
    String where =
        position.path().isEmpty()
            ? "Go value of type "
            : "Go struct field " + position.struct() + "." + position.path() + " of type ";
    return new ApiException(400, "json: cannot unmarshal " + kind + " into " + where + goType);
  }

  private static String kind(JsonNode node) {
    return node.isTextual()
        ? "string"
        : node.isBoolean() ? "bool" : node.isArray() ? "array" : "object";
  }

  private static Map<String, Field> fields(Class<?> type) {
    Map<String, Field> fields = new HashMap<>();
    for (RecordComponent component : type.getRecordComponents()) {
      JsonProperty named = component.getAccessor().getAnnotation(JsonProperty.class);
      String name = component.getName();
      String json =
          named == null || named.value().isEmpty()
              ? Character.toUpperCase(name.charAt(0)) + name.substring(1)
              : named.value();
      fields.put(json.toLowerCase(Locale.ROOT), new Field(json, component));
    }
    return Map.copyOf(fields);
  }
}
