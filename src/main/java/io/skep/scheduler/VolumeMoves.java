package io.skep.scheduler;

import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;

/** Which tasks give up a volume that is on one node at a time, when it is needed on another. */
public final class VolumeMoves {
  private VolumeMoves() {}

  /**
   * Whether a task has to leave its node anyway: that is down or drained, or an update under way
   * rules it out. Such tasks follow the first one, which could not start before all have stopped.
   *
   * @param first the task that needs the volume elsewhere. A job or a command stops nothing: the
   *     others may have nowhere to go, and it would have the volume only for a while.
   */
  public static boolean makesWay(SwarmView view, Task task, NodeId id, Task first) {
    Node node = view.node(id).map(Versioned::value).orElse(null);
    if (node == null || node.isDown()) {
      return true;
    }
    if (view.service(first.serviceId())
        .map(it -> it.value().spec().runsToCompletion())
        .orElse(true)) {
      return false;
    }
    return node.isDrained()
        || view.service(task.serviceId())
            .map(Versioned::value)
            .filter(service -> !service.hasPaused())
            .map(service -> service.stable().spec().taskTemplate())
            .filter(spec -> !ConstraintFilter.of(spec.placement()).matches(NodeFacts.of(id, node)))
            .isPresent();
  }
}
