package io.skep.api.openapi;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.Json;
import io.skep.journal.EventNames;
import io.skep.model.EntityKind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Expands the OpenAPI schema {@code Event}, which the YAML defines with only the fields common to
 * all events, into a {@code oneOf} with one schema per event type.
 */
final class EventSchemas {
  private EventSchemas() {}

  static void addTo(ObjectNode schemas, RecordSchemas records) {
    ArrayNode kinds = schemas.withArray("/ObjectKind/enum");
    ArrayNode filters = schemas.withArray("/EventSelector/enum");
    Map<Class<?>, List<String>> types = new LinkedHashMap<>();
    for (EntityKind kind : EntityKind.values()) {
      kinds.add(kind.toString());
      filters.add(kind.toString());
      for (Class<?> type : EventNames.ofKind(kind).values()) {
        types.computeIfAbsent(type, first -> new ArrayList<>()).add(kind.toString());
      }
    }
    EventNames.all().forEach(filters::add);

    ObjectNode event = schemas.withObjectProperty("Event");
    ObjectNode common = event.deepCopy();
    common.remove("description");
    common.path("properties").forEach(field -> ((ObjectNode) field).remove("description"));
    event.putObject("discriminator").put("propertyName", "event");
    types.forEach(
        (type, entityKinds) -> {
          String baseName = type.getSimpleName().replaceFirst("Event$", "");
          ObjectNode data = records.reference(type, baseName + "Data");
          ObjectNode choice = RecordSchemas.referenceTo(baseName + "Event");
          schemas.set(baseName + "Event", variant(common, type, entityKinds, data));
          event.withArray("/properties/event/enum").add(type.getSimpleName());
          event.withArray("/oneOf").add(choice);
          event.withObject("/discriminator/mapping").set(type.getSimpleName(), choice.get("$ref"));
        });
  }

  /** One event type's schema. Copies common fields because generators disagree on inheritance. */
  private static ObjectNode variant(
      ObjectNode common, Class<?> type, List<String> kinds, ObjectNode data) {
    ObjectNode variant = common.deepCopy();
    ObjectNode fields = variant.withObjectProperty("properties");
    fields.set("kind", stringEnum(kinds));
    fields.set("event", stringEnum(List.of(type.getSimpleName())));
    fields.set("data", data);
    variant.withArrayProperty("required").add("data");
    return variant;
  }

  private static ObjectNode stringEnum(List<String> values) {
    ObjectNode schema = Json.object().put("type", "string");
    values.forEach(schema.putArray("enum")::add);
    return schema;
  }
}
