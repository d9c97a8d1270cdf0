package io.skep.audit.history;

import io.skep.entity.cluster.ClusterEvent;
import io.skep.model.EntityKind;
import io.skep.state.LoggedEvent;
import java.util.stream.Stream;

/** Finds the points in the event log at which {@code skep restore} restored the swarm. */
public final class Restores {
  private Restores() {}

  /** Reads from disk the first event of each restore, which marks a new branch of the log. */
  public static Stream<LoggedEvent> firstEvents(EventHistory history) {
    return history
        .streamEventsOf(EntityKind.SWARM.persistenceId("swarm"))
        .filter(
            event ->
                event.recorded().event() instanceof ClusterEvent.SwarmUpdated updated
                    && updated.branch() != null)
        .filter(CauseOfEvent::isRestore);
  }
}
