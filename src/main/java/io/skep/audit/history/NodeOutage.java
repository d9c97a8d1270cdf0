package io.skep.audit.history;

import io.skep.entity.node.NodeEvent;
import io.skep.entity.node.NodeState;
import io.skep.state.LoggedEvent;
import java.time.Instant;
import java.util.Optional;

/** Finds the time at which a node went down, which only its events record. */
public final class NodeOutage {
  private static final int MAX_EVENTS_READ = 1_000;

  private NodeOutage() {}

  /**
   * Returns when the node was first marked down after it was last ready, by its events up to a log
   * index; empty if its recent events show no such outage. May read from disk.
   */
  public static Optional<Instant> downSince(EntityEvents events, long index) {
    return events
        .backwardsFrom(
            events.lastSequenceNr(),
            Math.max(1, events.lastSequenceNr() - MAX_EVENTS_READ),
            stored -> Optional.of(stored).filter(it -> it.index() <= index).map(LoggedEvents::of))
        .takeWhile(event -> !becomes(NodeState.READY, event))
        .filter(event -> becomes(NodeState.DOWN, event))
        .reduce((_, earlier) -> earlier)
        .map(event -> event.recorded().meta().time());
  }

  private static boolean becomes(NodeState state, LoggedEvent event) {
    return event.recorded().event() instanceof NodeEvent.NodeStatusChanged changed
        && state.is(changed.status().state());
  }
}
