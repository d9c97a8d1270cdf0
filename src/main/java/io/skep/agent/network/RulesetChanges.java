package io.skep.agent.network;

import java.util.IdentityHashMap;
import java.util.Optional;

/** Compares each pair of tables once: containers in the same networks share theirs. */
final class RulesetChanges {
  private final IdentityHashMap<Ruleset, IdentityHashMap<Ruleset, String>> commands =
      new IdentityHashMap<>();
  private final IdentityHashMap<Ruleset, IdentityHashMap<Ruleset, Optional<ElementChanges>>>
      elements = new IdentityHashMap<>();

  /** Returns what {@link Ruleset#changesFrom} does. */
  String between(Ruleset before, Ruleset now) {
    return commands
        .computeIfAbsent(now, first -> new IdentityHashMap<>())
        .computeIfAbsent(before, now::changesFrom);
  }

  /** Returns what {@link ElementChanges#between} does. */
  Optional<ElementChanges> ofElements(Ruleset before, Ruleset now) {
    return elements
        .computeIfAbsent(now, first -> new IdentityHashMap<>())
        .computeIfAbsent(before, old -> ElementChanges.between(old, now));
  }
}
