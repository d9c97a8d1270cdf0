package io.skep.scheduler;

import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.node.GenericResource;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The resources and ports that one task occupies on a node.
 *
 * @param generic the generic resources (such as GPUs) assigned to the task; null for none
 * @param active whether the task should run ("is wanted"), and so counts for the ranking of nodes;
 *     a task that was told to stop only occupies resources
 */
record Claim(
    NodeId node,
    ServiceId service,
    Reservation reservation,
    @Nullable List<GenericResource> generic,
    List<HostModePort> ports,
    boolean active) {
  /** Returns the claim of a task; empty if it has no node, or has ended and keeps no claim. */
  static Optional<Claim> of(Task task) {
    NodeId node = task.nodeId();
    if (node == null
        || task.state().compareTo(TaskState.ASSIGNED) < 0
        || (task.state().isTerminal() && !isHeldAfterEnd(task))) {
      return Optional.empty();
    }
    return Optional.of(
        ResourceDemand.of(task.serviceId(), task.spec(), task.endpoint())
            .claim(node, task.resources(), task.isWanted()));
  }

  /**
   * Whether an ended task keeps its claim until it is replaced, so that no other task takes the
   * resources on the node that has its local volumes.
   */
  static boolean isHeldAfterEnd(Task task) {
    return task.state().isTerminal()
        && !task.desired().isAfter(TaskState.RUNNING)
        && task.slot() > 0
        && !LocalVolumes.writable(task.spec()).isEmpty();
  }
}
