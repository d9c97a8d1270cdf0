package io.skep.entity.access;

import io.skep.entity.Decider;
import io.skep.entity.RecentKeys;
import io.skep.model.Decision;
import io.skep.model.Meta;
import org.jspecify.annotations.Nullable;

/**
 * Records each access to a container (exec, attach, copy, kill) once, even if a node resends it. An
 * entity may record several, such as all kills of a task, so it remembers their nodes and times.
 */
public final class ExecRecordDecider
    implements Decider<ContainerEntered, ContainerEntered, RecentKeys> {
  @Override
  public Decision<ContainerEntered> decide(@Nullable RecentKeys state, ContainerEntered command) {
    return state != null && state.contains(key(command))
        ? Decision.noChange()
        : Decision.accept(command);
  }

  @Override
  public RecentKeys apply(@Nullable RecentKeys state, ContainerEntered event, Meta meta) {
    return (state == null ? RecentKeys.NONE : state).with(key(event));
  }

  private static String key(ContainerEntered access) {
    return access.node() + " " + access.at();
  }
}
