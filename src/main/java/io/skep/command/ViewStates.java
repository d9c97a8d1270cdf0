package io.skep.command;

import io.skep.entity.KnownState;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The states of entities, taken from the view. It is folded with their own deciders, so it has what
 * a replay of their events would give.
 *
 * @param committed the index of the last committed event
 */
public record ViewStates(LiveView view, LongSupplier committed) {
  /** Returns the state of an object; empty if it is new or removed, as the view then lacks it. */
  <S> Optional<KnownState<S>> of(Function<SwarmView, Optional<Versioned<S>>> object) {
    if (object.apply(view.current()).isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        () ->
            view.reached(committed.getAsLong())
                .thenApply(now -> object.apply(now).map(Versioned::value)));
  }
}
