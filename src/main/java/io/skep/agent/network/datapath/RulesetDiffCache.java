package io.skep.agent.network.datapath;

import java.util.IdentityHashMap;
import java.util.Optional;

/**
 * Caches the differences between nftables tables by identity, because containers in the same
 * networks share one {@link Ruleset} object.
 */
final class RulesetDiffCache {
  private final IdentityHashMap<Ruleset, IdentityHashMap<Ruleset, String>> scripts =
      new IdentityHashMap<>();
  private final IdentityHashMap<Ruleset, IdentityHashMap<Ruleset, Optional<ElementChanges>>>
      elements = new IdentityHashMap<>();

  String updateScript(Ruleset before, Ruleset after) {
    return scripts
        .computeIfAbsent(after, first -> new IdentityHashMap<>())
        .computeIfAbsent(before, after::updateScript);
  }

  Optional<ElementChanges> elementChanges(Ruleset before, Ruleset after) {
    return elements
        .computeIfAbsent(after, first -> new IdentityHashMap<>())
        .computeIfAbsent(before, old -> ElementChanges.between(old, after));
  }
}
