package io.skep.entity;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The state of an entity from elsewhere than its events, which it then need not replay.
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
