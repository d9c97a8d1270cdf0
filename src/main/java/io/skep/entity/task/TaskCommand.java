package io.skep.entity.task;

import io.skep.model.LeftData;
import io.skep.model.NodeId;
import io.skep.model.address.AllocatedAddress;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.GenericResource;
import io.skep.model.volume.TaskVolume;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands to a task. */
public sealed interface TaskCommand {
  record CreateTask(TaskEvent.TaskCreated task) implements TaskCommand {}

  /**
   * Assigns the task to a node.
   *
   * @param status the new status, with state ASSIGNED
   * @param round the scheduler's run that chose the node, for replaying the choice; null if unknown
   * @param addresses the task's addresses in overlay networks; null if it is in none
   * @param leftBehind local volumes that earlier tasks of this replica wrote on other nodes
   * @param volumes the task's cluster (CSI) volumes
   */
  record AssignTask(
      NodeId nodeId,
      TaskStatus status,
      @Nullable List<GenericResource> resources,
      @Nullable SchedulingRound round,
      @Nullable List<AllocatedAddress> addresses,
      List<LeftData> leftBehind,
      List<TaskVolume> volumes)
      implements TaskCommand {
    public AssignTask(NodeId nodeId, TaskStatus status, @Nullable List<GenericResource> resources) {
      this(nodeId, status, resources, null, null, List.of(), List.of());
    }

    public AssignTask withAddresses(List<AllocatedAddress> newAddresses) {
      return new AssignTask(nodeId, status, resources, round, newAddresses, leftBehind, volumes);
    }
  }

  /** Sets the status that the task's node reports; an older state is ignored. */
  record ReportTaskStatus(NodeId from, TaskStatus status) implements TaskCommand {}

  record ReportTaskStatuses(NodeId from, List<TaskStatus> statuses) implements TaskCommand {}

  /** Sets a status decided by a manager, such as pending with a reason, rejected or orphaned. */
  record SetTaskStatus(TaskStatus status) implements TaskCommand {}

  /** Sets the desired state, which can only move forward. */
  record SetDesiredState(TaskState desired) implements TaskCommand {}

  record RemoveTask() implements TaskCommand {}
}
