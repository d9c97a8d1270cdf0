package io.skep.entity;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Supplies an entity's state from outside the journal, so that its events need not be replayed. */
@FunctionalInterface
public interface KnownState<S> {
  /** Returns the state after all events committed so far; empty if removed. Must not block. */
  CompletionStage<Optional<S>> read();
}
