package io.skep.compose;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Turns empty collections into null, so that a spec omits them as the Docker CLI does. */
final class Omitted {
  private Omitted() {}

  static <T> @Nullable List<T> nullIfEmpty(List<T> list) {
    return list.isEmpty() ? null : list;
  }

  static @Nullable Map<String, String> nullIfEmpty(Map<String, String> map) {
    return map.isEmpty() ? null : map;
  }
}
