package io.skep.access;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Describes the right that a client is missing, in terms of the client's own rules. */
public final class MissingRight {
  private MissingRight() {}

  /**
   * Returns text like {@code create:service for the service web: it needs the label team=a}. The
   * name is that of the denied action's object; empty if unknown.
   */
  public static String describe(Rights rights, Action action, String name) {
    String right = action.verb() + ":" + action.kind();
    Map<String, String> labels = action.labels();
    List<Rule> relatedRules =
        rights.rules().stream()
            .filter(rule -> rule.overlaps(new Action(action.verb(), action.kind())))
            .toList();
    if (labels == null) { // the action is on any object of its kind
      return relatedRules.isEmpty() ? right : right + " without labels";
    }
    if (action.kind() == Kind.VOLUME || action.kind() == Kind.IMAGE) {
      return "%s for the %s %s: %s"
          .formatted(
              right,
              action.kind(),
              labels.get(VolumeNames.NAME_LABEL),
              requiredNames(action.kind(), relatedRules));
    }
    String object =
        name.isEmpty() ? " for this " + action.kind() : " for the " + action.kind() + " " + name;
    return right
        + object
        + privilegeReason(action)
        + (relatedRules.isEmpty()
            ? ""
            : relatedRules.stream()
                .map(MissingRight::requiredLabels)
                .distinct()
                .collect(Collectors.joining(" or ", ": it needs ", "")));
  }

  private static String privilegeReason(Action action) {
    return action.verb() == Verb.PRIVILEGED && action.kind() == Kind.CLUSTER_VOLUME
        ? ", as it has driver options or mount flags, or lacks --type mount"
        : "";
  }

  /** Lists all of the rule's labels. Listing only missing ones would leak the object's labels. */
  private static String requiredLabels(Rule rule) {
    return rule.labels().entrySet().stream()
        .map(String::valueOf)
        .collect(
            Collectors.joining(",", rule.labels().size() > 1 ? "the labels " : "the label ", ""));
  }

  private static String requiredNames(Kind kind, List<Rule> relatedRules) {
    List<String> names =
        relatedRules.stream()
            .filter(rule -> rule.labels().keySet().equals(Set.of(VolumeNames.NAME_LABEL)))
            .flatMap(rule -> rule.labels().values().stream())
            .distinct()
            .toList();
    return names.isEmpty()
        ? "%1$ss are granted by name, as with use:%1$s:name=PREFIX*".formatted(kind)
        : "its name must match " + String.join(" or ", names);
  }
}
