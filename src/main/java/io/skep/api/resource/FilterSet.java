package io.skep.api.resource;

import io.skep.api.http.ApiException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The {@code filters} parameter of a list request. An object must pass every kind of filter. Within
 * one kind any value may match, except for labels, which must all match.
 */
public record FilterSet(Map<String, List<String>> values) {
  /** Returns this set; throws {@link ApiException} 400 for an unknown kind of filter. */
  public FilterSet requireKnown(Set<String> known) {
    for (String kind : values.keySet()) {
      if (!known.contains(kind)) {
        throw new ApiException(400, "Invalid filter '" + kind + "'");
      }
    }
    return this;
  }

  public boolean has(String kind) {
    return values.containsKey(kind);
  }

  public List<String> of(String kind) {
    return values.getOrDefault(kind, List.of());
  }

  /** Whether the text starts with one of the values; true if there is no filter of this kind. */
  public boolean matchesPrefix(String kind, Supplier<String> text) {
    List<String> filterValues = of(kind);
    return filterValues.isEmpty() || anyMatch(filterValues, text.get()::startsWith);
  }

  public boolean matchesExactly(String kind, Supplier<String> text) {
    List<String> filterValues = of(kind);
    return filterValues.isEmpty() || anyMatch(filterValues, text.get()::equals);
  }

  public boolean matchesIgnoreCase(String kind, Supplier<String> text) {
    List<String> filterValues = of(kind);
    return filterValues.isEmpty() || anyMatch(filterValues, text.get()::equalsIgnoreCase);
  }

  private static boolean anyMatch(List<String> filterValues, Predicate<String> test) {
    return filterValues.stream().anyMatch(test);
  }

  /** Whether the labels include all that are asked for, as {@code key} or {@code key=value}. */
  public boolean matchesLabels(String kind, Map<String, String> labels) {
    return of(kind).stream().allMatch(filter -> hasLabel(labels, filter));
  }

  private static boolean hasLabel(Map<String, String> labels, String filter) {
    int equals = filter.indexOf('=');
    String key = equals < 0 ? filter : filter.substring(0, equals);
    String value = equals < 0 ? "" : filter.substring(equals + 1);
    String actual = labels.get(key);
    return actual != null && (value.isEmpty() || value.equals(actual));
  }
}
