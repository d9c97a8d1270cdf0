package io.skep.command;

import io.skep.entity.KnownState;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The states of entities, taken from the view. It is folded with their own deciders, so it has what
 * a replay of their events would give.
 *
 * @param committed the index of the last committed event
 * @param shortened whether an entity has lost events to the archive, by its persistence id
 */
public record ViewStates(LiveView view, LongSupplier committed, Predicate<String> shortened) {
  /**
   * Returns the state of an object. It is empty for a new or removed one, which the view lacks,
   * unless its events cannot be replayed.
   */
  <S> Optional<KnownState<S>> of(String persistenceId, Function<SwarmView, Optional<S>> object) {
    if (object.apply(view.current()).isEmpty() && !shortened.test(persistenceId)) {
      return Optional.empty();
    }
    return Optional.of(() -> view.reached(committed.getAsLong()).thenApply(object));
  }
}
