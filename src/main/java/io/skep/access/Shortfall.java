package io.skep.access;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Says what a client lacks, in the terms of its own rules. */
public final class Shortfall {
  private Shortfall() {}

  /**
   * Returns words such as {@code create:service for the service web: it needs the label team=a}.
   *
   * @param action one that the rights do not allow
   * @param name that of its object; empty if it is not known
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

  /** All of the rule's, as those that it lacks would tell which ones a foreign object has. */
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
