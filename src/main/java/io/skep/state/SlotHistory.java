package io.skep.state;

import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A slot's (one replica's) tasks that are still in the swarm state, oldest first; never empty. */
public record SlotHistory(Slot slot, List<Entry> tasks) {
  /** A task, with the log index of the event that created it. */
  public record Entry(TaskId id, Task task, long createdIndex) {}

  /** Groups a service's matching tasks by slot, sorted by slot. Skips tasks marked for removal. */
  public static List<SlotHistory> of(SwarmView view, ServiceId id, Predicate<Task> filter) {
    Map<Slot, List<Entry>> slots = new HashMap<>();
    for (TaskId taskId : view.tasksOf(id)) {
      Versioned<Task> entry = view.task(taskId).orElseThrow();
      Task task = entry.value();
      if (task.desired() != TaskState.REMOVE && filter.test(task)) {
        slots
            .computeIfAbsent(Slot.of(view, task), _ -> new ArrayList<>())
            .add(new Entry(taskId, task, entry.createdIndex()));
      }
    }
    slots.values().forEach(tasks -> tasks.sort(Comparator.comparingLong(Entry::createdIndex)));
    return slots.entrySet().stream()
        .map(each -> new SlotHistory(each.getKey(), each.getValue()))
        .sorted(
            Comparator.comparingLong((SlotHistory each) -> each.slot().number())
                .thenComparing(each -> String.valueOf(each.slot().node())))
        .toList();
  }

  /** Returns the newest task that should run, or else the newest task. */
  public Entry current() {
    return tasks.reversed().stream()
        .filter(each -> each.task().isWanted())
        .findFirst()
        .orElse(tasks.getLast());
  }

  public Optional<NodeId> lastAssignedNode() {
    return tasks.reversed().stream()
        .flatMap(each -> Stream.ofNullable(each.task().nodeId()))
        .findFirst();
  }

  /**
   * Returns the times at which failed tasks were replaced, since the last successful run of a task
   * that its restart policy reruns periodically. A restart in a matching spec revision also counts
   * if the swarm state no longer has its task, because how that task ended is unknown.
   */
  public NavigableSet<Instant> restartTimes(
      SwarmView view, LongPredicate revisions, Predicate<Task> hasFailed) {
    NavigableSet<Instant> times = new TreeSet<>();
    view.restartsOf(slot)
        .filter(history -> revisions.test(history.revision()))
        .ifPresent(history -> times.addAll(history.restarts()));
    Map<TaskId, Task> byId = new HashMap<>();
    for (Entry each : tasks) {
      byId.put(each.id(), each.task());
      Task replaced = byId.get(each.task().replaces());
      Instant restart = each.task().createdAt();
      if (replaced != null && hasFailed.test(replaced)) {
        times.add(restart);
      } else if (replaced != null) {
        times.remove(restart);
      }
      if (each.task().isPeriodicRun()) {
        times.headSet(restart, true).clear();
      }
    }
    return times;
  }
}
