package io.skep.entity;

import io.skep.model.Decision;
import io.skep.model.Meta;
import org.jspecify.annotations.Nullable;

/**
 * The rules of one kind of event-sourced entity, with commands {@code C}, events {@code E} and
 * state {@code S}, which is null until the first event. Both methods are pure: no I/O, clock,
 * randomness or logging.
 */
public interface Decider<C, E, S> {
  /** Decides on a command; a repeated command is accepted without events. */
  Decision<E> decide(@Nullable S state, C command);

  /**
   * Applies one event to the state; never refuses.
   *
   * @throws IllegalStateException if the first event is not the creation of the entity, which means
   *     a corrupt journal, because {@link #decide} never writes such a history
   */
  S apply(@Nullable S state, E event, Meta meta);
}
