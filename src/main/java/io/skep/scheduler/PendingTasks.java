package io.skep.scheduler;

import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The tasks that need a node, and which of them are worth another attempt. */
final class PendingTasks {
  private final Map<TaskId, Versioned<Task>> all = new LinkedHashMap<>();
  private final Set<TaskId> tried = new HashSet<>();

  /** Those that wait for their plan or their data; events of their service concern them. */
  private final Map<ServiceId, Set<TaskId>> held = new HashMap<>();

  private final Map<TaskId, Instant> deadlines = new HashMap<>();
  private boolean roomMayHaveCome;

  void put(TaskId id, Versioned<Task> entry) {
    all.put(id, entry);
  }

  void remove(TaskId id) {
    all.remove(id);
    tried.remove(id);
    deadlines.remove(id);
  }

  boolean contains(TaskId id) {
    return all.containsKey(id);
  }

  Versioned<Task> entry(TaskId id) {
    return Objects.requireNonNull(all.get(id), "a pending task");
  }

  Task task(TaskId id) {
    return entry(id).value();
  }

  /** Leaves the task alone until room may have come. */
  void tried(TaskId id) {
    tried.add(id);
  }

  /**
   * Tries the task again in any round, and asks for one when its service or a task of it changes.
   */
  void hold(TaskId id) {
    tried.add(id);
    held.computeIfAbsent(task(id).serviceId(), key -> new HashSet<>()).add(id);
  }

  /** Asks for a round at this time, for a task that is held. */
  void retryAt(TaskId id, Instant time) {
    deadlines.put(id, time);
  }

  void changed(ServiceId service) {
    Optional.ofNullable(held.remove(service)).ifPresent(ids -> ids.forEach(tried::remove));
  }

  void roomMayHaveCome() {
    roomMayHaveCome = true;
  }

  boolean hasWork() {
    return roomMayHaveCome ? !all.isEmpty() : all.size() > tried.size();
  }

  Optional<Instant> firstDeadline(Predicate<Task> counted) {
    return deadlines.entrySet().stream()
        .filter(each -> counted.test(task(each.getKey())))
        .map(Map.Entry::getValue)
        .min(Instant::compareTo);
  }

  /** Returns the tasks for a new round, the oldest first. */
  List<TaskId> takeDue() {
    List.copyOf(held.keySet()).forEach(this::changed);
    List<TaskId> due =
        all.keySet().stream().filter(id -> roomMayHaveCome || !tried.contains(id)).toList();
    roomMayHaveCome = false;
    deadlines.clear();
    return due;
  }
}
