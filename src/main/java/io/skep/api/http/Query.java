package io.skep.api.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The decoded query parameters of a request, in the order sent. Pairs that cannot be decoded are
 * left out, as in Go's {@code url.ParseQuery}, which Docker Engine uses.
 */
public record Query(Map<String, List<String>> values) {

  public static final Query NONE = new Query(Map.of());

  private static final Set<String> FALSE_VALUES = Set.of("", "0", "no", "false", "none");

  public Query {
    values = Map.copyOf(values);
  }

  /** Decodes a query string, without the question mark. */
  public static Query parse(String raw) {
    if (raw.isEmpty()) {
      return NONE;
    }
    Map<String, List<String>> values = new LinkedHashMap<>();
    for (String pair : raw.split("&", -1)) {
      if (pair.isEmpty() || pair.contains(";")) {
        continue;
      }
      int equals = pair.indexOf('=');
      String name = equals < 0 ? pair : pair.substring(0, equals);
      String value = equals < 0 ? "" : pair.substring(equals + 1);
      decode(name)
          .ifPresent(
              key ->
                  decode(value)
                      .ifPresent(v -> values.computeIfAbsent(key, k -> new ArrayList<>()).add(v)));
    }
    return new Query(values);
  }

  private static Optional<String> decode(String text) {
    try {
      return Optional.of(URLDecoder.decode(text, StandardCharsets.UTF_8));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  /** The first value of a parameter; empty if it is missing. */
  public Optional<String> value(String name) {
    return values.getOrDefault(name, List.of()).stream().findFirst();
  }

  /** The first value of a parameter, or "" if it is missing, which the engine treats alike. */
  public String text(String name) {
    return value(name).orElse("");
  }

  public List<String> all(String name) {
    return values.getOrDefault(name, List.of());
  }

  /** Whether a flag is set: its value is present, and not one of {@code FALSE_VALUES}. */
  public boolean flag(String name) {
    return !FALSE_VALUES.contains(text(name).trim().toLowerCase(Locale.ROOT));
  }
}
