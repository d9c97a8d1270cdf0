package io.skep.scheduler;

import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.model.spec.TaskState;
import io.skep.model.volume.ClusterMount;
import io.skep.model.volume.TaskVolume;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Tracks which tasks need which cluster volume on which node, during one scheduling round.
 *
 * <p>A task that was told to stop counts only until the scheduler has tried to place its
 * replacement, so that no other waiting task takes the volume during a restart. After that the
 * volume can be assigned, and its next user waits on its node until the volume is free.
 */
final class VolumeUses {
  private final SwarmView view;
  private final Map<VolumeId, List<Use>> byVolume = new HashMap<>();
  private final Map<NodeId, Set<VolumeId>> byNode = new HashMap<>();

  record Use(TaskId id, Task task, NodeId node, boolean writes) {
    /** Whether this use belongs to the slot (service replica) of the given pending task. */
    boolean isInSlotOf(Task other) {
      return task.serviceId().equals(other.serviceId())
          && task.slot() == other.slot()
          && (other.nodeId() == null || node.equals(other.nodeId()));
    }
  }

  VolumeUses(SwarmView view) {
    this.view = view;
  }

  SwarmView view() {
    return view;
  }

  /** Returns the uses of a volume, in an order that is the same on all managers. */
  List<Use> of(VolumeId volume) {
    return byVolume.computeIfAbsent(
        volume,
        _ -> {
          Set<TaskId> tasks = new TreeSet<>(view.shared().volumes().usersOf(volume));
          view.shared().volumes().get(volume).stream()
              .flatMap(each -> each.attachments().stream())
              .flatMap(each -> each.grants().stream())
              .forEach(grant -> tasks.add(grant.task())); // a grant: a task's right to use it
          return tasks.stream()
              .flatMap(id -> use(id, volume).stream())
              .collect(Collectors.toCollection(ArrayList::new));
        });
  }

  private Optional<Use> use(TaskId id, VolumeId volume) {
    return view.task(id)
        .map(Versioned::value)
        .filter(task -> task.isRunnable() || isBeingReplaced(task))
        .map(
            task ->
                new Use(id, task, Objects.requireNonNull(task.nodeId()), task.writesTo(volume)));
  }

  /** Whether the task's replacement is yet to be created, or to be scheduled for the first time. */
  private boolean isBeingReplaced(Task task) {
    return task.desired() == TaskState.RUNNING
        || (task.desired() == TaskState.SHUTDOWN
            && view.tasksOf(task.serviceId()).stream()
                .map(id -> view.task(id).orElseThrow().value())
                .filter(next -> next.isRunnable() && next.state() == TaskState.PENDING)
                .filter(next -> next.slot() == task.slot() && task.slot() > 0)
                .anyMatch(next -> !next.failedToSchedule()));
  }

  Set<VolumeId> on(NodeId node) {
    return byNode.computeIfAbsent(
        node,
        _ ->
            view.tasksOn(node).stream()
                .map(id -> view.task(id).orElseThrow().value())
                .filter(Task::isRunnable)
                .flatMap(task -> task.volumes().stream().map(TaskVolume::id))
                .collect(Collectors.toCollection(HashSet::new)));
  }

  /** Records a task that this round has placed. */
  void add(TaskId id, Task task, NodeId node, List<TaskVolume> volumes) {
    List<ClusterMount> mounts = volumes.isEmpty() ? List.of() : ClusterMount.of(task.spec());
    for (int i = 0; i < volumes.size(); i++) {
      of(volumes.get(i).id()).add(new Use(id, task, node, mounts.get(i).writes()));
      on(node).add(volumes.get(i).id());
    }
  }
}
