package io.skep.model.template;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Stands in for a Go struct in templates. {@code goType} is its name in Go's error messages; the
 * fields are strings, numbers, maps of strings, or nested structs.
 */
public record Struct(String goType, Map<String, Object> fields) {
  /** Copies the fields and preserves their order, in which the struct is printed. */
  public Struct {
    fields = Collections.unmodifiableMap(new LinkedHashMap<>(fields));
  }

  static Struct of(String goType) {
    return new Struct(goType, Map.of());
  }

  Struct with(String name, Object value) {
    Map<String, Object> more = new LinkedHashMap<>(fields);
    more.put(name, value);
    return new Struct(goType, more);
  }
}
