package io.skep.model.socket;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Docker's {@code label} list filter. All terms, {@code KEY} or {@code KEY=VALUE}, must match. */
public record LabelFilter(List<String> terms) {
  public static LabelFilter of(Map<String, List<String>> filters) {
    return new LabelFilter(filters.getOrDefault("label", List.of()));
  }

  public Optional<String> requiredValue(String key) {
    return terms.stream()
        .filter(term -> term.startsWith(key + "="))
        .map(term -> term.substring(key.length() + 1))
        .findFirst();
  }

  public boolean matches(Map<String, String> labels) {
    return terms.stream()
        .map(term -> term.split("=", 2))
        .allMatch(
            term ->
                term.length == 1
                    ? labels.containsKey(term[0])
                    : term[1].equals(labels.get(term[0])));
  }
}
