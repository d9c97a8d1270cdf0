package io.skep.command;

import io.skep.entity.KnownState;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Supplies the initial states of event-sourced entities from the view, this manager's in-memory
 * copy of the swarm state. The view applies events with the entities' own code, so it has the
 * states that a replay would yield.
 *
 * @param hasArchivedEvents tests by persistence id whether some events of an entity have been
 *     archived
 */
public record InitialEntityStates(
    LiveView view, LongSupplier commitIndex, Predicate<String> hasArchivedEvents) {
  /**
   * Returns the source of an entity's state; empty if the entity must replay its events, because it
   * is not in the view (it is new or removed) and none of its events are archived.
   */
  <S> Optional<KnownState<S>> of(String persistenceId, Function<SwarmView, Optional<S>> lookup) {
    if (lookup.apply(view.current()).isEmpty() && !hasArchivedEvents.test(persistenceId)) {
      return Optional.empty();
    }
    return Optional.of(() -> view.whenReached(commitIndex.getAsLong()).thenApply(lookup));
  }
}
