package io.skep.model.json;

import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One of a closed set of strings in the Docker Engine API, such as {@code start-first}.
 *
 * <p>Specs and events keep the string as it was sent or stored. Code compares it with the constants
 * of an enum that implements this interface; their {@code toString} returns the string.
 */
public interface ApiString {
  default boolean is(@Nullable String text) {
    return toString().equals(text);
  }

  static Set<String> all(ApiString... values) {
    return Arrays.stream(values).map(Object::toString).collect(Collectors.toUnmodifiableSet());
  }
}
