package io.skep.orchestrator;

import io.skep.entity.data.DataEvent;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeEvent;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskCommand.SetTaskStatus;
import io.skep.entity.task.TaskEvent;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.PortStatus;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.state.LocalData;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.state.VolumeBackups;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Sets the status of tasks on behalf of their node. Rejects a task if its node no longer meets the
 * placement constraints, and withdraws an unstarted one if the node has a condition (such as a full
 * disk) that prevents the start. Marks a task as orphaned if its node was removed or has been down
 * for a day. Each command cites the event that caused it, by log index.
 */
public final class ConstraintEnforcer implements Planner<NodeId> {
  private static final Duration ORPHAN_TIMEOUT = Duration.ofHours(24);

  @Override
  public String name() {
    return "constraint-enforcer";
  }

  @Override
  public Plan plan(SwarmView view, NodeId id, Instant now) {
    Plan.Builder builder = new Plan.Builder();
    Versioned<Node> node = view.nodes().get(id);
    if (node == null) {
      long removalIndex = view.removalIndex("node", id.value()).orElse(view.index());
      updateStatuses(view, id, builder, removalIndex, task -> orphaned(now, task.value().status()));
    } else if (node.value().isDown()) {
      Instant orphanAt = node.value().updatedAt().plus(ORPHAN_TIMEOUT);
      if (now.isBefore(orphanAt)) {
        builder.wakeAt(orphanAt);
      } else {
        updateStatuses(
            view, id, builder, node.index(), task -> orphaned(now, task.value().status()));
      }
    } else {
      TaskWithdrawal withdrawal = new TaskWithdrawal(view, node);
      updateStatuses(
          view,
          id,
          builder,
          Math.max(node.createdIndex(), node.index()),
          task ->
              isEvicted(view, id, node.value(), task.value())
                  ? rejected(now, task.value().status())
                  : withdrawal.withdrawnStatus(task, now).orElse(task.value().status()));
    }
    return builder.build();
  }

  private static void updateStatuses(
      SwarmView view,
      NodeId id,
      Plan.Builder builder,
      long causeIndex,
      Function<Versioned<Task>, TaskStatus> newStatus) {
    for (TaskId task : view.tasksOn(id)) {
      Versioned<Task> entry = view.tasks().get(task);
      if (entry == null
          || entry.value().state().compareTo(TaskState.ASSIGNED) < 0
          || entry.value().state().isTerminal()) {
        continue;
      }
      TaskStatus before = entry.value().status();
      TaskStatus after = newStatus.apply(entry);
      if (!after.equals(before)) {
        builder.addTaskCommand(task, new SetTaskStatus(after), causeIndex);
      }
    }
  }

  /** Also evicts an unstarted backup task if the volume to back up is now on another node. */
  private static boolean isEvicted(SwarmView view, NodeId id, Node node, Task task) {
    return !node.isDrained()
        && task.isRunnable()
        && (!Eligibility.meetsConstraints(id, node, task.spec().placement())
            || (!task.hasStarted()
                && new VolumeBackups(new LocalData(view)).sourceOnOtherNode(task).isPresent()));
  }

  private static TaskStatus rejected(Instant now, TaskStatus before) {
    return new TaskStatus(
        now,
        TaskState.REJECTED,
        TaskStatus.EVICTED,
        "assigned node no longer meets constraints",
        before.containerStatus(),
        before.portStatus());
  }

  /** Marks the task as interrupted, so that it counts neither as a restart nor as a failure. */
  private static TaskStatus orphaned(Instant now, TaskStatus before) {
    return new TaskStatus(
        now,
        TaskState.ORPHANED,
        TaskStatus.INTERRUPTED,
        before.isWaiting() ? null : before.err(),
        before.containerStatus(),
        before.portStatus() == null ? new PortStatus(null) : before.portStatus());
  }

  @Override
  public Set<NodeId> affectedKeys(SwarmView before, SwarmView after, LoggedEvent event) {
    return switch (event.recorded().event()) {
      case NodeEvent.ManagerStatusChanged changed -> Set.of();
      case NodeEvent.NetworksRepaired repaired -> Set.of();
      // A condition that most nodes share blocks none, so a change on one node can affect all.
      case NodeEvent.NodeConditionsChanged changed ->
          after.nodes().entrySet().stream()
              .filter(each -> !each.getValue().value().conditions().isEmpty())
              .map(Map.Entry::getKey)
              .collect(Collectors.toSet());
      case NodeEvent changed -> Set.of(new NodeId(event.id()));
      case TaskEvent.TaskAssigned assigned ->
          Eligibility.isAssignmentStale(after, assigned) ? Set.of(assigned.nodeId()) : Set.of();
      case TaskEvent.TaskStatusChanged changed when changed.status().awaitsDisk() ->
          after.task(new TaskId(event.id())).stream()
              .flatMap(task -> Stream.ofNullable(task.value().nodeId()))
              .collect(Collectors.toSet());
      // A local volume has changed; check the nodes that may have a backup task for it.
      case DataEvent changed ->
          changed.services().stream()
              .flatMap(service -> new LocalData(before).recordsOf(service).stream())
              .filter(record -> record.lastBackup() != null)
              .map(record -> new LocalData(after).currentNode(record.host()))
              .filter(after.nodes()::containsKey)
              .collect(Collectors.toSet());
      default -> Set.of();
    };
  }

  @Override
  public Set<NodeId> allKeys(SwarmView view) {
    Set<NodeId> all = new HashSet<>(view.nodes().keySet());
    all.addAll(view.tasksByNode().keySet());
    return all;
  }
}
