package io.skep.access;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Describes the right that a client is missing, in terms of the client's own rules. */
public final class Shortfall {
  private Shortfall() {}

  /**
   * Returns text like {@code create:service for the service web: it needs the label team=a}.
   *
   * @param action the denied action
   * @param name the name of the action's object; empty if unknown
   */
  public static String of(Rights rights, Action action, String name) {
    String right = action.verb() + ":" + action.kind();
    Map<String, String> labels = action.labels();
    List<Rule> near =
        rights.rules().stream()
            .filter(rule -> rule.touches(new Action(action.verb(), action.kind())))
            .toList();
    if (labels == null) {
      return near.isEmpty() ? right : right + " without labels";
    }
    if (action.kind() == Kind.VOLUME || action.kind() == Kind.IMAGE) {
      return "%s for the %s %s: %s"
          .formatted(
              right, action.kind(), labels.get(VolumeNames.LABEL), names(action.kind(), near));
    }
    String object =
        name.isEmpty() ? " for this " + action.kind() : " for the " + action.kind() + " " + name;
    return right
        + object
        + cause(action)
        + (near.isEmpty()
            ? ""
            : near.stream()
                .map(Shortfall::labels)
                .distinct()
                .collect(Collectors.joining(" or ", ": it needs ", "")));
  }

  private static String cause(Action action) {
    return action.verb() == Verb.PRIVILEGED && action.kind() == Kind.CLUSTER_VOLUME
        ? ", as it has driver options or mount flags, or lacks --type mount"
        : "";
  }

  /** Lists all of the rule's labels. Listing only missing ones would leak the object's labels. */
  private static String labels(Rule rule) {
    return rule.labels().entrySet().stream()
        .map(String::valueOf)
        .collect(
            Collectors.joining(",", rule.labels().size() > 1 ? "the labels " : "the label ", ""));
  }

  private static String names(Kind kind, List<Rule> near) {
    List<String> names =
        near.stream()
            .filter(rule -> rule.labels().keySet().equals(Set.of(VolumeNames.LABEL)))
            .flatMap(rule -> rule.labels().values().stream())
            .distinct()
            .toList();
    return names.isEmpty()
        ? "%1$ss are granted by name, as with use:%1$s:name=PREFIX*".formatted(kind)
        : "its name must match " + String.join(" or ", names);
  }
}
