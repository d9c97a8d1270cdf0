package io.skep.access;

import java.util.List;

/** A client's permissions: rules that allow actions (a verb on objects). The rest is denied. */
public record Rights(List<Rule> rules) {
  public static final Rights ALL = new Rights(List.of(Rule.parse("*:*")));

  /** Whether a rule allows the action on every object that it may concern. */
  public boolean allows(Action action) {
    return rules.stream().anyMatch(rule -> rule.covers(action));
  }

  /** Whether these rights allow every action that {@code others} allow. */
  public boolean includes(Rights others) {
    return others.rules.stream().flatMap(Rule::actions).allMatch(this::allows);
  }

  /** Whether these rights allow every read that {@code others} allow. */
  public boolean includesReadsOf(Rights others) {
    return others.rules.stream()
        .flatMap(Rule::actions)
        .filter(action -> action.verb() == Verb.READ)
        .allMatch(this::allows);
  }

  /** Whether the action is allowed on at least one possible object. */
  public boolean allowsOnSome(Action action) {
    return rules.stream().anyMatch(rule -> rule.overlaps(action));
  }
}
