package io.skep.audit.history;

import io.skep.entity.node.NodeEvent.NodeUpdated;
import io.skep.entity.task.Task;
import io.skep.model.spec.node.Availability;
import io.skep.state.LoggedEvent;
import io.skep.state.NodeDrain;
import io.skep.state.SwarmView;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Explains node drains, which may take a while, in reports on the causes of a state. */
final class DrainCauses {
  private DrainCauses() {}

  /** Returns the update that started a drain, given a later update of the still drained node. */
  static LoggedEvent drainStart(EventHistory history, LoggedEvent update) {
    return history
        .streamEventsOf(update.persistenceId())
        .filter(
            each ->
                each.index() <= update.index() && each.recorded().event() instanceof NodeUpdated)
        .reduce(
            (earlier, later) -> isDrainUpdate(earlier) && isDrainUpdate(later) ? earlier : later)
        .orElse(update);
  }

  private static boolean isDrainUpdate(LoggedEvent event) {
    return event.recorded().event() instanceof NodeUpdated updated
        && Availability.DRAIN.is(updated.spec().availability());
  }

  /** Explains why a task on a draining node has not stopped yet; empty for other tasks. */
  static Optional<String> reason(SwarmView view, Task task) {
    return NodeDrain.of(view, task.nodeId())
        .filter(_ -> task.isRunnable()) // should run, and has not ended
        .map(
            drain ->
                "its node is being drained"
                    + drain
                        .finiteDeadline()
                        .map(end -> ", until " + end.truncatedTo(ChronoUnit.SECONDS) + " at most")
                        .orElse(""));
  }
}
