package io.skep.model;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Creates immutable copies of collections that may be null. Null and empty stay different. */
public final class Immutable {
  private Immutable() {}

  /** Returns a copy, or null for null. Throws {@link NullPointerException} on a null element. */
  public static <T> @Nullable List<T> list(@Nullable List<T> list) {
    return list == null ? null : List.copyOf(list);
  }

  /** Returns a copy sorted by key, in the order in which Go writes maps as JSON; null for null. */
  public static <V> @Nullable Map<String, V> sorted(@Nullable Map<String, V> map) {
    return map == null ? null : unmodifiable(map);
  }

  public static <V> Map<String, V> sortedOrEmpty(@Nullable Map<String, V> map) {
    return map == null ? Collections.emptySortedMap() : unmodifiable(map);
  }

  private static <V> SortedMap<String, V> unmodifiable(Map<String, V> map) {
    return Collections.unmodifiableSortedMap(new TreeMap<>(map));
  }
}
