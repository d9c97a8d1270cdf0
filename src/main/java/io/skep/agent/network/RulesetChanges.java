package io.skep.agent.network;

import java.util.IdentityHashMap;
import java.util.Optional;

/**
 * Caches the differences between nftables tables by identity, because containers in the same
 * networks share one {@link Ruleset} object.
 */
final class RulesetChanges {
  private final IdentityHashMap<Ruleset, IdentityHashMap<Ruleset, String>> commands =
      new IdentityHashMap<>();
  private final IdentityHashMap<Ruleset, IdentityHashMap<Ruleset, Optional<ElementChanges>>>
      elements = new IdentityHashMap<>();

  String between(Ruleset before, Ruleset now) {
    return commands
        .computeIfAbsent(now, first -> new IdentityHashMap<>())
        .computeIfAbsent(before, now::changesFrom);
  }

  Optional<ElementChanges> ofElements(Ruleset before, Ruleset now) {
    return elements
        .computeIfAbsent(now, first -> new IdentityHashMap<>())
        .computeIfAbsent(before, old -> ElementChanges.between(old, now));
  }
}
