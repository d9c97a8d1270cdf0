package io.skep.state;

import io.skep.entity.task.Task;
import io.skep.model.Feature;
import io.skep.model.OneOffNames;
import io.skep.model.TaskId;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.RestartLabel;
import io.skep.model.spec.TaskState;
import io.skep.state.SlotHistory.Entry;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Decides which tasks share a container. A task with Docker Compose semantics reuses the container
 * of the last task that ran in its slot (replica position) if spec and node are the same, because
 * Compose restarts a container with its files intact. An {@link Entry} is a task with its ID.
 */
public record SlotContainers(SwarmView view) {
  /** Whether the task may reuse a container, and pass its own on. */
  public boolean allowsReuse(Task task) {
    // Excludes tasks with cluster volumes, whose paths differ from task to task.
    return ComposeService.hasComposeBehaviour(task.spec())
        && view.supports(Feature.CONTAINER_REUSE)
        && !OneOffNames.isOneOff(task.serviceId()) // not started by skep run
        && task.volumes().isEmpty();
  }

  /** Returns the task whose container this task would reuse, provided they get the same node. */
  public Optional<Entry> taskToReuse(Task task) {
    if (!allowsReuse(task)) {
      return Optional.empty();
    }
    List<Entry> slotTasks = tasksInSlot(task);
    return lastContainerUser(
            slotTasks.stream().takeWhile(each -> !each.task().equals(task)).toList())
        // has ended or was told to stop
        .filter(it -> !it.task().isRunnable() && hasSameSpec(it.task(), task))
        .filter(it -> task.nodeId() == null || task.nodeId().equals(it.task().nodeId()));
  }

  /** Whether the task has the container that a later task of its slot would reuse. */
  public boolean hasReusableContainer(TaskId id) {
    Task task = view.task(id).orElseThrow().value();
    return allowsReuse(task)
        && lastContainerUser(tasksInSlot(task)).filter(it -> it.id().equals(id)).isPresent();
  }

  /** Returns the task that currently has this task's container, which may be the task itself. */
  public TaskId containerOwner(TaskId id) {
    return view.task(id)
        .map(Versioned::value)
        .filter(this::allowsReuse)
        .flatMap(task -> lastWithContainerOf(task, tasksInSlot(task)))
        .map(Entry::id)
        .orElse(id);
  }

  /** Returns all tasks in this task's slot, oldest first. */
  List<Entry> tasksInSlot(Task task) {
    Slot slot = Slot.of(view, task);
    return view.tasksOf(task.serviceId()).stream()
        .flatMap(
            id ->
                view
                    .task(id)
                    .filter(it -> it.value().slot() == task.slot())
                    .map(it -> new Entry(id, it.value(), it.createdIndex()))
                    .stream())
        .filter(each -> Slot.of(view, each.task()).equals(slot))
        .sorted(Comparator.comparingLong(Entry::createdIndex))
        .toList();
  }

  /**
   * Returns the task that has the slot's most recently started container. Falls back on tasks with
   * a container ID, the only sign that a task which was shut down may have started.
   */
  private static Optional<Entry> lastContainerUser(List<Entry> tasks) {
    return tasks.reversed().stream()
        .filter(each -> each.task().hasStarted())
        .findFirst()
        .or(
            () ->
                tasks.reversed().stream()
                    .filter(each -> each.task().status().hasContainerId())
                    .findFirst())
        .flatMap(last -> lastWithContainerOf(last.task(), tasks))
        .filter(it -> it.task().desired() != TaskState.REMOVE);
  }

  private static Optional<Entry> lastWithContainerOf(Task task, List<Entry> tasks) {
    String container = task.status().containerId();
    return tasks.reversed().stream()
        .filter(each -> Objects.equals(each.task().nodeId(), task.nodeId()))
        .filter(
            each -> !container.isEmpty() && each.task().status().containerId().equals(container))
        .findFirst();
  }

  /** Compares the specs; a differing ForceUpdate is ignored only for a restart or its rollback. */
  private static boolean hasSameSpec(Task earlier, Task task) {
    Task laterForced = earlier.spec().forceUpdate() > task.spec().forceUpdate() ? earlier : task;
    return earlier.spec().equals(task.spec())
        || (RestartLabel.marksRestart(laterForced.serviceLabels(), laterForced.spec())
            && earlier.spec().withForceUpdate(task.spec().forceUpdate()).equals(task.spec()));
  }
}
