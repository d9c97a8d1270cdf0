package io.skep.access;

import java.util.List;

/** What somebody may do. All that no rule allows is denied. */
public record Rights(List<Rule> rules) {
  /** Those of an admin. */
  public static final Rights ALL = new Rights(List.of(Rule.parse("*:*")));

  /** Whether a rule covers the action. */
  public boolean allow(Action action) {
    return rules.stream().anyMatch(rule -> rule.covers(action));
  }

  /** Whether these rights allow all that the others do. */
  public boolean include(Rights others) {
    return others.rules.stream().flatMap(Rule::actions).allMatch(this::allow);
  }

  /** Whether these rights let a client read all that the others do. */
  public boolean readAllOf(Rights others) {
    return others.rules.stream()
        .flatMap(Rule::actions)
        .filter(action -> action.verb() == Verb.READ)
        .allMatch(this::allow);
  }

  /** Whether there may be an object with which the action is allowed. */
  public boolean allowSome(Action action) {
    return rules.stream().anyMatch(rule -> rule.touches(action));
  }
}
