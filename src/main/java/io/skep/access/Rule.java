package io.skep.access;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An access rule: a set of actions, written as {@code VERBS:KINDS[:LABELS]}, such as {@code
 * read,update:service:team=a}. {@code *} stands for all verbs or kinds. An object must have all the
 * labels. The name of a volume or an image counts as a label, and may end with a wildcard asterisk.
 * {@code text} is the rule as its author wrote it, which is also how it is stored and shown.
 */
public record Rule(
    @JsonValue String text, Set<Verb> verbs, Set<Kind> kinds, Map<String, String> labels) {
  /** Parses a rule; throws {@link IllegalArgumentException} with the expected syntax. */
  public static Rule parse(String text) {
    String[] parts = text.split(":", 3);
    if (parts.length < 2) {
      throw new IllegalArgumentException(
          "rule: "
              + text
              + " (expected: VERBS:KINDS[:LABELS], such as read,update:service:team=a)");
    }
    Map<String, String> labels = new TreeMap<>();
    for (String label : parts.length == 3 ? parts[2].split(",", -1) : new String[0]) {
      String[] pair = label.split("=", 2);
      if (pair.length < 2 || pair[0].isEmpty() || labels.put(pair[0], pair[1]) != null) {
        throw new IllegalArgumentException(
            "label: " + label + " (expected: KEY=VALUE, each key once)");
      }
    }
    return new Rule(
        text,
        parseNames("verb", parts[0], Verb.values()),
        parseNames("kind", parts[1], Kind.values()),
        labels);
  }

  /** Parses a stored rule. An invalid one matches nothing, because event replay must not fail. */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static Rule parseStored(String text) {
    try {
      return parse(text);
    } catch (IllegalArgumentException unreadable) {
      return new Rule(text, Set.of(), Set.of(), Map.of());
    }
  }

  private static <T> Set<T> parseNames(String partName, String names, T[] all) {
    if (names.equals("*")) {
      return Set.of(all);
    }
    return Stream.of(names.split(",", -1))
        .map(
            name ->
                Stream.of(all)
                    .filter(each -> name.equals(each.toString()))
                    .findFirst()
                    .orElseThrow(
                        () ->
                            new IllegalArgumentException(
                                "%s: %s (expected: * or some of %s)"
                                    .formatted(partName, name, Arrays.toString(all)))))
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Whether this rule applies to all objects of the action; null labels mean any object. */
  public boolean covers(Action action) {
    return overlaps(action) && (action.labels() != null || labels.isEmpty());
  }

  /** Whether this rule applies to at least one object that the action may concern. */
  public boolean overlaps(Action action) {
    Map<String, String> objectLabels = action.labels();
    return verbs.contains(action.verb())
        && kinds.contains(action.kind())
        && (objectLabels == null || matchesLabels(action.kind(), objectLabels));
  }

  private boolean matchesLabels(Kind kind, Map<String, String> objectLabels) {
    return labels.entrySet().stream()
        .allMatch(
            required -> {
              String value = objectLabels.get(required.getKey());
              return required.getValue().equals(value)
                  || (kind == Kind.IMAGE
                      && value != null
                      && ImageNames.matchesWildcard(value, required.getValue()))
                  || (kind == Kind.VOLUME
                      && value != null
                      && VolumeNames.matchesWildcard(value, required.getValue()));
            });
  }

  /** Returns an action for each verb and kind, on an object with exactly the rule's labels. */
  Stream<Action> actions() {
    return verbs.stream()
        .sorted()
        .flatMap(verb -> kinds.stream().sorted().map(kind -> new Action(verb, kind, labels)));
  }

  @Override
  public String toString() {
    return Stream.<Collection<?>>of(new TreeSet<>(verbs), new TreeSet<>(kinds), labels.entrySet())
        .filter(part -> !part.isEmpty())
        .map(part -> part.stream().map(String::valueOf).collect(Collectors.joining(",")))
        .collect(Collectors.joining(":"));
  }
}
