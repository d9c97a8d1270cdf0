package io.skep.agent.network;

import java.util.IdentityHashMap;

/** Compares each pair of tables once: containers in the same networks share theirs. */
final class RulesetChanges {
  private final IdentityHashMap<Ruleset, IdentityHashMap<Ruleset, String>> known =
      new IdentityHashMap<>();

  /** Returns what {@link Ruleset#changesFrom} does. */
  String between(Ruleset before, Ruleset now) {
    return known
        .computeIfAbsent(now, first -> new IdentityHashMap<>())
        .computeIfAbsent(before, now::changesFrom);
  }
}
