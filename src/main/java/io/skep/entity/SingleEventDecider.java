package io.skep.entity;

import io.skep.model.Decision;
import io.skep.model.Meta;
import org.jspecify.annotations.Nullable;

/** Records a fact once, such as a refused command. The entity's state is its only event. */
public final class SingleEventDecider<E> implements Decider<E, E, E> {
  @Override
  public Decision<E> decide(@Nullable E state, E command) {
    return state == null ? Decision.accept(command) : Decision.noChange();
  }

  @Override
  public E apply(@Nullable E state, E event, Meta meta) {
    return event;
  }
}
