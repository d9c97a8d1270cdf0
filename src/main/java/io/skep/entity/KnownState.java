package io.skep.entity;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Supplies an entity's state from outside the journal, so that its events need not be replayed.
 *
 * @param <S> state
 */
@FunctionalInterface
public interface KnownState<S> {
  /**
   * Returns the state after all events that were committed before this call; empty if the entity
   * has been removed. Must not block.
   */
  CompletionStage<Optional<S>> read();
}
