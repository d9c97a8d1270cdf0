package io.skep.api.http;

import java.util.OptionalLong;

/** Reads a query parameter that is a non-negative integer within bounds. */
public final class BoundedNumber {
  private BoundedNumber() {}

  /** Returns empty if the parameter is absent; throws {@link ApiException} 400 if it is invalid. */
  public static OptionalLong of(Query query, String name, long min, long max) {
    String text = query.text(name);
    if (text.isEmpty()) {
      return OptionalLong.empty();
    }
    if (!text.matches("[0-9]{1,18}") || Long.parseLong(text) < min || Long.parseLong(text) > max) {
      throw new ApiException(400, "%s: %s (expected: %s to %s)".formatted(name, text, min, max));
    }
    return OptionalLong.of(Long.parseLong(text));
  }
}
