package io.skep.api.openapi;

import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.Json;
import io.skep.model.json.DockerJson;
import java.lang.reflect.Method;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Derives JSON schemas from records, by asking Jackson which fields it writes, and when. */
final class RecordSchemas {
  private static final Set<Class<?>> INTEGERS =
      Set.of(int.class, Integer.class, long.class, Long.class);

  private final ObjectMapper mapper;
  private final SerializationConfig config;
  private final Map<String, Class<?>> typesByName = new HashMap<>();
  private final ObjectNode schemas = Json.object();

  RecordSchemas(ObjectMapper mapper) {
    this.mapper = mapper;
    this.config = mapper.getSerializationConfig();
  }

  static ObjectNode referenceTo(String name) {
    return Json.object().put("$ref", "#/components/schemas/" + name);
  }

  /** Returns the schemas derived so far, by name, including those of nested records. */
  ObjectNode all() {
    return schemas;
  }

  ObjectNode reference(Class<?> type) {
    Class<?> outer = type.getEnclosingClass();
    return reference(type, (outer == null ? "" : outer.getSimpleName()) + type.getSimpleName());
  }

  /** Derives a record's schema under the given name, and returns a reference to the schema. */
  ObjectNode reference(Class<?> type, String name) {
    Class<?> existing = typesByName.putIfAbsent(name, type);
    if (existing == null) {
      schemas.set(name, objectSchema(type));
    } else if (existing != type) {
      throw new IllegalStateException(existing + " and " + type + " both have the schema " + name);
    }
    return referenceTo(name);
  }

  private ObjectNode objectSchema(Class<?> type) {
    BeanDescription bean = config.introspect(mapper.constructType(type));
    Set<String> ignored =
        config
            .getAnnotationIntrospector()
            .findPropertyIgnoralByName(config, bean.getClassInfo())
            .findIgnoredForSerialization();
    ObjectNode schema = typed("object");
    ObjectNode fields = schema.putObject("properties");
    for (BeanPropertyDefinition field : bean.findProperties()) {
      if (!field.couldSerialize() || ignored.contains(field.getName())) {
        continue;
      }
      Include inclusion =
          bean.findPropertyInclusion(config.getDefaultPropertyInclusion())
              .withOverrides(field.findInclusion())
              .getValueInclusion();
      boolean nullable = isNullable(field);
      ObjectNode value = schemaOf(field.getPrimaryType());
      fields.set(field.getName(), nullable && inclusion == Include.ALWAYS ? orNull(value) : value);
      // Docker's records are also sent by clients, which may leave out any field.
      if (!type.isAnnotationPresent(DockerJson.class)
          && (inclusion == Include.ALWAYS || (inclusion == Include.NON_NULL && !nullable))) {
        schema.withArrayProperty("required").add(field.getName());
      }
    }
    return schema;
  }

  private static boolean isNullable(BeanPropertyDefinition field) {
    return field.getAccessor().getMember() instanceof Method accessor
        && accessor.getAnnotatedReturnType().isAnnotationPresent(Nullable.class);
  }

  private ObjectNode schemaOf(JavaType type) {
    Class<?> raw = type.getRawClass();
    if (raw == String.class || raw == byte[].class) {
      return typed("string");
    } else if (raw == Instant.class) {
      return typed("string").put("format", "date-time");
    } else if (INTEGERS.contains(raw)) {
      return typed("integer");
    } else if (raw == double.class || raw == Double.class) {
      return typed("number").put("format", "double");
    } else if (raw == boolean.class || raw == Boolean.class) {
      return typed("boolean");
    } else if (type.isCollectionLikeType()) {
      return typed("array").set("items", schemaOf(type.getContentType()));
    } else if (type.isMapLikeType()) {
      return typed("object").set("additionalProperties", schemaOf(type.getContentType()));
    } else if (type.isEnumType()) {
      return typed("string").set("enum", mapper.valueToTree(raw.getEnumConstants()));
    }
    AnnotatedMember jsonValue = config.introspect(type).findJsonValueAccessor();
    if (jsonValue != null) {
      return schemaOf(jsonValue.getType());
    } else if (raw.isRecord()) {
      return reference(raw);
    }
    throw new IllegalStateException("no schema can be derived from " + type);
  }

  private static ObjectNode orNull(ObjectNode schema) {
    if (schema.has("type")) {
      String type = schema.path("type").asText();
      schema.putArray("type").add(type).add("null");
      return schema;
    }
    ObjectNode either = Json.object();
    either.putArray("oneOf").add(schema).add(typed("null"));
    return either;
  }

  private static ObjectNode typed(String type) {
    return Json.object().put("type", type);
  }
}
