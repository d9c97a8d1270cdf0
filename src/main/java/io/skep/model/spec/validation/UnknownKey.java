package io.skep.model.spec.validation;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.Spelling;
import io.skep.model.json.PlainJson;
import io.skep.model.spec.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A key in a spec's JSON, such as {@code Mode.Replicated.Replica}, that the API does not know and
 * ignores, as Docker's does. The suggestion is a similarly spelled key at that level, or null.
 */
public record UnknownKey(String path, @Nullable String suggestion) {
  /** Returns the unknown keys in a service spec, in document order. */
  public static List<UnknownKey> findInServiceSpec(JsonNode spec) {
    List<UnknownKey> found = new ArrayList<>();
    collect(spec, PlainJson.MAPPER.constructType(ServiceSpec.class), "", found);
    return found;
  }

  private static void collect(JsonNode node, JavaType type, String path, List<UnknownKey> found) {
    if (type.isCollectionLikeType() && node.isArray()) {
      for (int index = 0; index < node.size(); index++) {
        collect(node.get(index), type.getContentType(), path + "[" + index + "]", found);
      }
    } else if (type.isRecordType()) {
      Map<String, JavaType> fields = fields(type);
      node.forEachEntry(
          (key, value) -> {
            String keyPath = path.isEmpty() ? key : path + "." + key;
            JavaType field = fields.get(key);
            if (field == null) {
              found.add(
                  new UnknownKey(keyPath, Spelling.suggest(key, fields.keySet()).orElse(null)));
            } else {
              collect(value, field, keyPath, found);
            }
          });
    }
  }

  /** Returns the type's JSON fields by name, ignoring case as the API does. */
  private static Map<String, JavaType> fields(JavaType type) {
    Map<String, JavaType> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    PlainJson.MAPPER
        .getDeserializationConfig()
        .introspect(type)
        .findProperties()
        .forEach(field -> fields.put(field.getName(), field.getPrimaryType()));
    return fields;
  }
}
