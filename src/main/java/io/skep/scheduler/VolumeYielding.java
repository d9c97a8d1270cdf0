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

/**
 * Decides when a task must stop and release a single-node cluster volume, because another task
 * needs the volume on another node. The <em>holder</em> has the volume on the node {@code from};
 * the <em>requester</em> needs it on the node {@code to}, and starts only after all holders stop.
 */
public final class VolumeYielding {
  private VolumeYielding() {}

  /** Whether the holder stops, so that the task replacing it starts on the requester's node. */
  public static boolean shouldYield(
      SwarmView view, Task holder, Task requester, NodeId from, NodeId to) {
    return mustLeave(view, holder, requester, from) || mayFollow(view, holder, requester, from, to);
  }

  /** Whether the holder's node is down or drained, or its service's newer spec excludes it. */
  static boolean mustLeave(SwarmView view, Task holder, Task requester, NodeId from) {
    Node node = view.node(from).map(Versioned::value).orElse(null);
    if (node == null || node.isDown()) {
      return true;
    }
    return isLongRunning(view, requester)
        && (node.isDrained()
            || replacement(view, holder)
                .filter(next -> !meetsConstraints(view, next.spec(), from))
                .isPresent());
  }

  /** Returns the holder's replacement, with its service's current spec, ignoring canary tasks. */
  static Optional<TaskGroup> replacement(SwarmView view, Task holder) {
    return view.service(holder.serviceId())
        .map(Versioned::value)
        .filter(service -> !service.hasPausedUpdate())
        .map(service -> service.withoutCanaries().spec().taskTemplate())
        .map(spec -> new TaskGroup(holder.serviceId(), holder.revision(), spec, holder.endpoint()));
  }

  /**
   * Whether the requester's constraints exclude the holder's node, while the holder's allow the
   * requester's node; such a move cannot bounce back. A holder stays if it would not be replaced,
   * or if it has other storage that it might lose.
   */
  static boolean mayFollow(SwarmView view, Task holder, Task requester, NodeId from, NodeId to) {
    return !holder.serviceId().equals(requester.serviceId())
        && holder.slot() > 0
        && isLongRunning(view, holder)
        && isLongRunning(view, requester)
        && !meetsConstraints(view, requester.spec(), from)
        && replacement(view, holder)
            .filter(next -> meetsConstraints(view, next.spec(), to))
            .isPresent()
        && !RestartPolicy.of(holder.spec()).neverRestarts()
        && ClusterMount.of(holder.spec()).size() == 1
        && LocalVolumes.writable(holder.spec()).isEmpty();
  }

  /** False for jobs and one-off tasks, which need a volume too briefly to displace anything. */
  private static boolean isLongRunning(SwarmView view, Task task) {
    return view.service(task.serviceId())
        .filter(service -> !service.value().spec().runsToCompletion())
        .isPresent();
  }

  static boolean meetsConstraints(SwarmView view, TaskSpec spec, NodeId id) {
    return view.node(id)
        .filter(
            node ->
                ConstraintFilter.of(spec.placement())
                    .matches(NodeFacts.forConstraints(id, node.value())))
        .isPresent();
  }
}
