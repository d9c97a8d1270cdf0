package io.skep.scheduler;

import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The tasks that need a node, and which of them the next scheduling round should try. */
final class PendingTasks {
  private final Map<TaskId, Versioned<Task>> all = new LinkedHashMap<>();

  /** Each task's position in {@link #all}, which orders {@link #untried}, the tasks to try next. */
  private final Map<TaskId, Long> positions = new HashMap<>();

  private final Map<Long, TaskId> untried = new TreeMap<>();
  private long nextPosition;

  /** The deferred tasks, by the service whose changes trigger their retry. */
  private final Map<ServiceId, Set<TaskId>> deferred = new HashMap<>();

  private final Map<TaskId, Instant> deadlines = new HashMap<>();
  private final Map<TaskId, String> reasons = new HashMap<>();
  private boolean mayHaveCapacity;

  void put(TaskId id, Versioned<Task> entry) {
    if (all.put(id, entry) == null) {
      positions.put(id, nextPosition);
      untried.put(nextPosition++, id);
    }
  }

  void remove(TaskId id) {
    all.remove(id);
    Optional.ofNullable(positions.remove(id)).ifPresent(untried::remove);
    deadlines.remove(id);
    reasons.remove(id);
  }

  boolean contains(TaskId id) {
    return all.containsKey(id);
  }

  Versioned<Task> versioned(TaskId id) {
    return Objects.requireNonNull(all.get(id), "a pending task");
  }

  Task task(TaskId id) {
    return versioned(id).value();
  }

  /** Skips the task in later rounds until capacity may have been freed. */
  void markTried(TaskId id) {
    Optional.ofNullable(positions.get(id)).ifPresent(untried::remove);
  }

  /** Like {@link #markTried}, and records why the task got no node. */
  void markWaiting(TaskId id, String reason) {
    markTried(id);
    reasons.put(id, reason);
  }

  /** Returns why the task waits; empty if it does not, or if its status says so already. */
  Optional<String> newReason(TaskId id) {
    return Optional.ofNullable(reasons.get(id)).filter(why -> !why.equals(task(id).status().err()));
  }

  /** Defers the task to the next round, and requests a round when its service changes. */
  void deferToNextRound(TaskId id) {
    markTried(id);
    retryOnChangeOf(id, task(id).serviceId());
  }

  /** Requests a round for a deferred task when the given service or one of its tasks changes. */
  void retryOnChangeOf(TaskId id, ServiceId service) {
    deferred.computeIfAbsent(service, key -> new HashSet<>()).add(id);
  }

  /** Requests a round for a deferred task at the given time. */
  void retryAt(TaskId id, Instant time) {
    deadlines.put(id, time);
  }

  void serviceChanged(ServiceId service) {
    Optional.ofNullable(deferred.remove(service)).ifPresent(ids -> ids.forEach(this::tryAgain));
  }

  private void tryAgain(TaskId id) {
    Optional.ofNullable(positions.get(id)).ifPresent(position -> untried.put(position, id));
  }

  void capacityChanged() {
    mayHaveCapacity = true;
  }

  boolean hasWork() {
    return mayHaveCapacity ? !all.isEmpty() : !untried.isEmpty();
  }

  Optional<Instant> firstDeadline(Predicate<Task> filter) {
    return deadlines.entrySet().stream()
        .filter(each -> filter.test(task(each.getKey())))
        .map(Map.Entry::getValue)
        .min(Instant::compareTo);
  }

  /** Returns the tasks for a new round, the oldest first. */
  List<TaskId> takeTasksToTry() {
    List.copyOf(deferred.keySet()).forEach(this::serviceChanged);
    List<TaskId> due = List.copyOf(mayHaveCapacity ? all.keySet() : untried.values());
    mayHaveCapacity = false;
    deadlines.clear();
    return due;
  }

  /** Follows a jump of the wall clock, given the tasks with their shifted times. */
  void onClockJump(Duration step, Map<TaskId, Versioned<Task>> adjusted) {
    all.replaceAll(adjusted::getOrDefault);
    deadlines.replaceAll((_, time) -> time.plus(step));
  }
}
