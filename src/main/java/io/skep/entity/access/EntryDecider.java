package io.skep.entity.access;

import io.skep.entity.Decider;
import io.skep.entity.RecentKeys;
import io.skep.model.Decision;
import io.skep.model.Meta;
import org.jspecify.annotations.Nullable;

/** Records each entry into a container once. The kills of a task share one entity. */
public final class EntryDecider implements Decider<ContainerEntered, ContainerEntered, RecentKeys> {
  @Override
  public Decision<ContainerEntered> decide(@Nullable RecentKeys state, ContainerEntered command) {
    return state != null && state.has(key(command)) ? Decision.nothing() : Decision.accept(command);
  }

  @Override
  public RecentKeys apply(@Nullable RecentKeys state, ContainerEntered event, Meta meta) {
    return (state == null ? RecentKeys.NONE : state).and(key(event));
  }

  private static String key(ContainerEntered entered) {
    return entered.node() + " " + entered.at();
  }
}
