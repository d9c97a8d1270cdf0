package io.skep.model.template;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A value with fields.
 *
 * @param goType the name of the type in Go's error messages
 * @param fields texts, numbers, maps of texts, or further structs
 */
public record Struct(String goType, Map<String, Object> fields) {
  /** Copies the fields. They keep their order, in which a whole struct is printed. */
  public Struct {
    fields = Collections.unmodifiableMap(new LinkedHashMap<>(fields));
  }

  /** Returns a struct without fields. */
  static Struct of(String goType) {
    return new Struct(goType, Map.of());
  }

  /** Returns the struct with one more field. */
  Struct with(String name, Object value) {
    Map<String, Object> more = new LinkedHashMap<>(fields);
    more.put(name, value);
    return new Struct(goType, more);
  }
}
