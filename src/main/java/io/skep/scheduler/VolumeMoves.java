package io.skep.scheduler;

import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.TaskSpec;
import io.skep.model.volume.ClusterMount;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Optional;

/** Which tasks give up a volume that is on one node at a time, when it is needed on another. */
public final class VolumeMoves {
  private VolumeMoves() {}

  /**
   * Whether a task stops, so that its replacement follows the first one to another node.
   *
   * @param first the task that needs the volume there, and cannot start before all have stopped
   */
  public static boolean makesWay(SwarmView view, Task holder, Task first, NodeId from, NodeId to) {
    return mustLeave(view, holder, first, from) || mayFollow(view, holder, first, from, to);
  }

  /** Whether its node is down or drained, or an update under way rules that out. */
  static boolean mustLeave(SwarmView view, Task holder, Task first, NodeId from) {
    Node node = view.node(from).map(Versioned::value).orElse(null);
    if (node == null || node.isDown()) {
      return true;
    }
    return lasts(view, first)
        && (node.isDrained()
            || successor(view, holder)
                .filter(next -> !admits(view, next.spec(), from))
                .isPresent());
  }

  /** Returns what would replace a task. Its own constraints may be older than its service's. */
  static Optional<TaskGroup> successor(SwarmView view, Task holder) {
    return view.service(holder.serviceId())
        .map(Versioned::value)
        .filter(service -> !service.hasPaused())
        .map(service -> service.stable().spec().taskTemplate())
        .map(spec -> new TaskGroup(holder.serviceId(), holder.revision(), spec, holder.endpoint()));
  }

  /**
   * Whether the constraints of the first task rule its node out, while its own admit the other.
   * Neither can undo such a move. A task stays if it would not be replaced, or has further storage
   * that it might not find.
   */
  static boolean mayFollow(SwarmView view, Task holder, Task first, NodeId from, NodeId to) {
    return !holder.serviceId().equals(first.serviceId())
        && holder.slot() > 0
        && lasts(view, holder)
        && lasts(view, first)
        && !admits(view, first.spec(), from)
        && successor(view, holder).filter(next -> admits(view, next.spec(), to)).isPresent()
        && !RestartPolicy.of(holder.spec()).neverRestarts()
        && ClusterMount.of(holder.spec()).size() == 1
        && LocalVolumes.of(holder.spec()).isEmpty();
  }

  /** A job or a command stops nothing, as it would have the volume only for a while. */
  private static boolean lasts(SwarmView view, Task task) {
    return view.service(task.serviceId())
        .filter(service -> !service.value().spec().runsToCompletion())
        .isPresent();
  }

  static boolean admits(SwarmView view, TaskSpec spec, NodeId id) {
    return view.node(id)
        .filter(
            node -> ConstraintFilter.of(spec.placement()).matches(NodeFacts.of(id, node.value())))
        .isPresent();
  }
}
