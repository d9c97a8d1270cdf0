package io.skep.access;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Lists the fields of a spec at any depth, and builds specs in which one of them is set. */
final class SpecFields {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** What other fields have, where a missing value would be privileged or invalid. */
  private static final Map<String, String> USUAL =
      Map.of(
          "Mount.type", "\"volume\"",
          "NetworkAttachment.target", "\"overlay\"",
          "NetworkSpec.driver", "\"overlay\"",
          "NodeSpec.role", "\"worker\"",
          "ServiceSpec.taskTemplate", "{}");

  /** A field, by the components that lead to it. */
  record Field(List<RecordComponent> path) {
    Class<?> root() {
      return path.getFirst().getDeclaringRecord();
    }

    boolean hasParts() {
      return element(path.getLast().getGenericType()).isRecord();
    }

    /** Returns a spec in which this field has a value, given as JSON. */
    Record with(String json) {
      return build(root(), path, json);
    }

    /** Returns a spec in which this field is not empty. */
    Record filled() {
      return with(sample(path.getLast().getGenericType()));
    }

    @Override
    public String toString() {
      return path.stream()
          .map(RecordComponent::getName)
          .reduce(root().getSimpleName(), (outer, inner) -> outer + "." + inner);
    }
  }

  private SpecFields() {}

  static Stream<Field> of(Class<?> root) {
    return below(root, List.of());
  }

  private static Stream<Field> below(Class<?> type, List<RecordComponent> path) {
    return Stream.of(type.isRecord() ? type.getRecordComponents() : new RecordComponent[0])
        .flatMap(
            part -> {
              List<RecordComponent> longer = Stream.concat(path.stream(), Stream.of(part)).toList();
              return Stream.concat(
                  Stream.of(new Field(longer)), below(element(part.getGenericType()), longer));
            });
  }

  /** The type itself, or that of the elements of a list or the values of a map. */
  private static Class<?> element(Type type) {
    return type instanceof ParameterizedType generic
        ? element(List.of(generic.getActualTypeArguments()).getLast())
        : (Class<?>) type;
  }

  private static String sample(Type type) {
    if (type instanceof ParameterizedType generic) {
      String inner = sample(List.of(generic.getActualTypeArguments()).getLast());
      return generic.getRawType() == List.class ? "[" + inner + "]" : "{\"key\":" + inner + "}";
    }
    if (type == boolean.class || type == Boolean.class) {
      return "true";
    }
    return type == String.class ? "\"/value\"" : "1";
  }

  private static Record build(Class<?> type, List<RecordComponent> path, String json) {
    RecordComponent[] parts = type.getRecordComponents();
    try {
      Constructor<?> canonical =
          type.getDeclaredConstructor(
              Stream.of(parts).map(RecordComponent::getType).toArray(Class<?>[]::new));
      return (Record)
          canonical.newInstance(Stream.of(parts).map(part -> value(part, path, json)).toArray());
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot build a " + type, e);
    }
  }

  private static Object value(RecordComponent part, List<RecordComponent> path, String json) {
    if (!part.getName().equals(path.getFirst().getName())) {
      String name = part.getDeclaringRecord().getSimpleName() + "." + part.getName();
      return read(USUAL.getOrDefault(name, "null"), part);
    }
    if (path.size() == 1) {
      return read(json, part);
    }
    Record inner = build(element(part.getGenericType()), path.subList(1, path.size()), json);
    return part.getType() == List.class ? List.of(inner) : inner;
  }

  private static Object read(String json, RecordComponent part) {
    try {
      return JSON.readValue(json, JSON.constructType(part.getGenericType()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
