package io.skep.model.socket;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The filter {@code label} of an engine's lists.
 *
 * @param terms each is {@code KEY} or {@code KEY=VALUE}, and all must hold
 */
public record LabelFilter(List<String> terms) {
  /** Takes it from all filters of a request. */
  public static LabelFilter of(Map<String, List<String>> filters) {
    return new LabelFilter(filters.getOrDefault("label", List.of()));
  }

  /** Returns the value that a label must have; empty if any will do. */
  public Optional<String> value(String key) {
    return terms.stream()
        .filter(term -> term.startsWith(key + "="))
        .map(term -> term.substring(key.length() + 1))
        .findFirst();
  }

  /** Whether an object with these labels passes. */
  public boolean passes(Map<String, String> labels) {
    return terms.stream()
        .map(term -> term.split("=", 2))
        .allMatch(
            term ->
                term.length == 1
                    ? labels.containsKey(term[0])
                    : term[1].equals(labels.get(term[0])));
  }
}
