package io.skep.entity.task;

import io.skep.entity.Decider;
import io.skep.entity.task.TaskCommand.AssignTask;
import io.skep.entity.task.TaskCommand.CreateTask;
import io.skep.entity.task.TaskCommand.RemoveTask;
import io.skep.entity.task.TaskCommand.ReportTaskStatus;
import io.skep.entity.task.TaskCommand.ReportTaskStatuses;
import io.skep.entity.task.TaskCommand.SetDesiredState;
import io.skep.entity.task.TaskCommand.SetTaskStatus;
import io.skep.entity.task.TaskEvent.TaskAssigned;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.entity.task.TaskEvent.TaskDesired;
import io.skep.entity.task.TaskEvent.TaskRemoved;
import io.skep.entity.task.TaskEvent.TaskStatusChanged;
import io.skep.entity.task.TaskRejection.NotAssignable;
import io.skep.entity.task.TaskRejection.OnAnotherNode;
import io.skep.model.Decision;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.ObjectRejection.NotFound;
import io.skep.model.spec.PortStatus;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Turns task commands into events and applies them. Observed and desired state only advance. */
public record TaskDecider(String id) implements Decider<TaskCommand, TaskEvent, Task> {
  private static final PortStatus NO_PORTS = new PortStatus(null);

  @Override
  public Decision<TaskEvent> decide(@Nullable Task task, TaskCommand command) {
    if (command instanceof CreateTask create) {
      return task == null ? Decision.accept(create.task()) : Decision.noChange();
    }
    if (task == null || task.removed()) {
      return command instanceof RemoveTask && task != null
          ? Decision.noChange()
          : Decision.refuse(new NotFound(EntityKind.TASK, id));
    }
    return switch (command) {
      case CreateTask create -> Decision.noChange();
      case AssignTask assign -> assign(task, assign);
      case ReportTaskStatus report -> report(task, report.from(), List.of(report.status()));
      case ReportTaskStatuses reports -> report(task, reports.from(), reports.statuses());
      case SetTaskStatus set -> changeStatus(task, List.of(set.status()));
      case SetDesiredState change ->
          change.desired().isAfter(task.desired())
              ? Decision.accept(new TaskDesired(change.desired()))
              : Decision.noChange();
      case RemoveTask remove -> Decision.accept(new TaskRemoved());
    };
  }

  private Decision<TaskEvent> assign(Task task, AssignTask command) {
    if (task.state().compareTo(TaskState.ASSIGNED) >= 0) {
      return command.nodeId().equals(task.nodeId())
          ? Decision.noChange()
          : Decision.refuse(new OnAnotherNode(id, task.nodeId(), command.nodeId()));
    }
    if (task.nodeId() != null && !command.nodeId().equals(task.nodeId())) {
      return Decision.refuse(new OnAnotherNode(id, task.nodeId(), command.nodeId()));
    }
    if (!task.isWanted()) { // its desired state is past running
      return Decision.refuse(new NotAssignable(id, "desired " + task.desired()));
    }
    if (command.status().state() != TaskState.ASSIGNED) {
      return Decision.refuse(new NotAssignable(id, "to become " + command.status().state()));
    }
    return Decision.accept(
        new TaskAssigned(
            command.nodeId(),
            command.status(),
            command.resources(),
            command.round(), // lets the scheduler's decision be replayed
            command.addresses(),
            command.leftBehind().isEmpty() ? null : command.leftBehind(), // volumes on other nodes
            command.volumes().isEmpty() ? null : command.volumes()));
  }

  private Decision<TaskEvent> report(Task task, NodeId from, List<TaskStatus> statuses) {
    NodeId node = task.nodeId();
    if (!from.equals(node)) {
      return Decision.refuse(new OnAnotherNode(id, node, from));
    }
    // Ignores reports after the leader ended the task for a lost volume: the node's report of the
    // stop has the same state, and would overwrite the reason.
    boolean isFinal = task.outcome() == TaskOutcome.VOLUME_LOST;
    return changeStatus(task, isFinal ? List.of() : dropAfterTerminal(task.state(), statuses));
  }

  /**
   * Drops statuses that would change a terminal state, because a node that failed to persist a
   * task's end may observe a different one after a restart.
   */
  private static List<TaskStatus> dropAfterTerminal(TaskState before, List<TaskStatus> statuses) {
    List<TaskStatus> accepted = new ArrayList<>();
    TaskState reached = before;
    for (TaskStatus status : statuses) {
      if (!reached.isTerminal() || status.state() == reached) {
        accepted.add(status);
        reached = Objects.requireNonNullElse(status.state(), TaskState.NEW);
      }
    }
    return accepted;
  }

  private static Decision<TaskEvent> changeStatus(Task initial, List<TaskStatus> statuses) {
    List<TaskEvent> events = new ArrayList<>();
    Task state = initial;
    for (TaskStatus status : statuses) {
      TaskState reported = Objects.requireNonNullElse(status.state(), TaskState.NEW);
      if (!state.state().isAfter(reported) && !equalsIgnoringTime(state.status(), status)) {
        events.add(new TaskStatusChanged(status));
        state = state.withStatus(status, state.updatedAt());
      }
    }
    return new Decision.Accepted<>(events);
  }

  private static boolean equalsIgnoringTime(TaskStatus a, TaskStatus b) {
    return a.state() == b.state()
        && Objects.equals(a.message(), b.message())
        && Objects.equals(a.err(), b.err())
        && Objects.equals(a.containerStatus(), b.containerStatus())
        && Objects.equals(a.portStatus(), b.portStatus());
  }

  @Override
  public Task apply(@Nullable Task state, TaskEvent event, Meta meta) {
    if (state == null) {
      return initialState(event, meta);
    }
    return switch (event) {
      case TaskCreated duplicate -> state;
      case TaskAssigned assigned -> state.withAssignment(assigned, meta.time());
      case TaskStatusChanged changed -> state.withStatus(changed.status(), meta.time());
      case TaskDesired desired -> state.withDesired(desired.desired(), meta.time());
      case TaskRemoved removed -> state.markRemoved(meta.time());
    };
  }

  private Task initialState(TaskEvent event, Meta meta) {
    if (!(event instanceof TaskCreated created)) {
      throw new IllegalStateException("task " + id + ": starts with " + event);
    }
    TaskStatus pending =
        new TaskStatus(
            meta.time(), TaskState.PENDING, "pending task scheduling", null, null, NO_PORTS);
    return new Task(
        created.serviceId(),
        created.serviceName(),
        created.serviceLabels(),
        created.slot(),
        created.nodeId(),
        created.revision(),
        created.spec(),
        created.endpoint(),
        created.desired(),
        created.notBefore(),
        created.replaces(),
        pending,
        null,
        null,
        List.of(),
        meta.time(),
        meta.time(),
        null,
        null,
        false);
  }
}
