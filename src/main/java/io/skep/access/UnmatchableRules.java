package io.skep.access;

import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Detects access rules that can never match a request, so that nobody relies on one. */
public final class UnmatchableRules {
  private static final Set<Verb> MUTATING_VERBS =
      EnumSet.of(Verb.CREATE, Verb.UPDATE, Verb.DELETE, Verb.USE, Verb.EXEC, Verb.PRIVILEGED);

  private UnmatchableRules() {}

  /** Returns why a role's rule allows nothing; empty if it allows something. */
  public static Optional<String> checkRoleRule(Rule rule) {
    return rule.actions().anyMatch(action -> canOccur(action, rule.labels()))
        ? Optional.empty()
        : neverMatches(rule, expectedForm(rule));
  }

  /** Returns why a protection rule (which demands approval for changes) can never match, if so. */
  public static Optional<String> checkProtectionRule(Rule rule) {
    // Ignores the labels, because a protection rule also applies to requests for unknown objects.
    return rule.actions()
            .anyMatch(
                action ->
                    action.kind().isSwarmScoped()
                        && MUTATING_VERBS.contains(action.verb())
                        && canOccur(action, Map.of()))
        ? Optional.empty()
        : neverMatches(rule, "a change of the swarm or its objects, such as update,delete:service");
  }

  private static Optional<String> neverMatches(Rule rule, String expected) {
    return Optional.of("rule: %s can never match (expected: %s)".formatted(rule.text(), expected));
  }

  private static String expectedForm(Rule rule) {
    Kind kind = rule.kinds().stream().sorted().findFirst().orElseThrow();
    if (rule.actions().noneMatch(action -> canOccur(action, Map.of()))) {
      return "for " + kind + ", some of the verbs " + applicableVerbs(kind);
    }
    return switch (kind) {
      case VOLUME -> "no labels, or use:volume:name=NAME, where NAME may end with *";
      case IMAGE -> "no labels, or use:image:name=NAME, where NAME may end with *";
      case HISTORY -> "no labels, or the verb read";
      case NODE -> "no labels for privileged:node";
      default -> "no labels, as " + kind + " has none";
    };
  }

  private static boolean canOccur(Action action, Map<String, String> labels) {
    Verb verb = action.verb();
    if (!applicableVerbs(action.kind()).contains(verb)) {
      return false;
    }
    return labels.isEmpty()
        || switch (action.kind()) {
          case SERVICE, NETWORK, SECRET, CONFIG, CLUSTER_VOLUME -> true;
          case NODE -> verb != Verb.PRIVILEGED;
          case HISTORY -> verb == Verb.READ; // the event history
          case VOLUME, IMAGE ->
              verb == Verb.USE
                  && labels.size() == 1 // only the pseudo-label "name"
                  && VolumeNames.isPattern(labels.getOrDefault(VolumeNames.NAME_LABEL, ""));
          case SWARM, ACCESS, CONTAINER, HOST -> false; // ACCESS is the access policy
        };
  }

  /** Returns the verbs that requests can need for objects of this kind. */
  private static Set<Verb> applicableVerbs(Kind kind) {
    return switch (kind) {
      case SERVICE -> allBut(Verb.USE);
      case NODE -> allBut(Verb.LOGS, Verb.CREATE, Verb.USE, Verb.EXEC);
      case NETWORK -> allBut(Verb.LOGS, Verb.UPDATE, Verb.EXEC);
      case SECRET, CLUSTER_VOLUME -> allBut(Verb.LOGS, Verb.EXEC);
      case CONFIG -> allBut(Verb.LOGS, Verb.EXEC, Verb.PRIVILEGED);
      case SWARM -> EnumSet.of(Verb.READ, Verb.UPDATE, Verb.PRIVILEGED, Verb.APPROVE);
      case HISTORY -> allBut(Verb.LOGS, Verb.USE, Verb.EXEC, Verb.PRIVILEGED);
      case ACCESS -> EnumSet.of(Verb.READ, Verb.UPDATE, Verb.APPROVE);
      case CONTAINER -> allBut(Verb.USE, Verb.APPROVE);
      case IMAGE, VOLUME -> EnumSet.of(Verb.READ, Verb.DELETE, Verb.USE);
      case HOST -> EnumSet.of(Verb.PRIVILEGED);
    };
  }

  private static Set<Verb> allBut(Verb first, Verb... others) {
    return EnumSet.complementOf(EnumSet.of(first, others));
  }
}
