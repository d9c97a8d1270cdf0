package io.skep.compose;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Leaves out what is empty, as the Docker CLI does when it sends a spec. */
final class Omitted {
  private Omitted() {}

  static <T> @Nullable List<T> ifEmpty(List<T> list) {
    return list.isEmpty() ? null : list;
  }

  static @Nullable Map<String, String> ifEmpty(Map<String, String> map) {
    return map.isEmpty() ? null : map;
  }
}
