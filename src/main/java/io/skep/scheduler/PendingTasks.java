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

/** The tasks that need a node, and which of them are worth another attempt. */
final class PendingTasks {
  private final Map<TaskId, Versioned<Task>> all = new LinkedHashMap<>();

  /** The place of each task in {@link #all}, and the tasks that are due by these places. */
  private final Map<TaskId, Long> places = new HashMap<>();

  private final Map<Long, TaskId> untried = new TreeMap<>();
  private long nextPlace;

  /** Those that wait for their plan or their data; events of their service concern them. */
  private final Map<ServiceId, Set<TaskId>> held = new HashMap<>();

  private final Map<TaskId, Instant> deadlines = new HashMap<>();
  private final Map<TaskId, String> reasons = new HashMap<>();
  private boolean roomMayHaveCome;

  void put(TaskId id, Versioned<Task> entry) {
    if (all.put(id, entry) == null) {
      places.put(id, nextPlace);
      untried.put(nextPlace++, id);
    }
  }

  void remove(TaskId id) {
    all.remove(id);
    Optional.ofNullable(places.remove(id)).ifPresent(untried::remove);
    deadlines.remove(id);
    reasons.remove(id);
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
    Optional.ofNullable(places.get(id)).ifPresent(untried::remove);
  }

  /** Like {@link #tried}, with the reason why it got no node. */
  void waits(TaskId id, String reason) {
    tried(id);
    reasons.put(id, reason);
  }

  /** Returns why the task waits; empty if it does not, or if its status says so already. */
  Optional<String> newReason(TaskId id) {
    return Optional.ofNullable(reasons.get(id)).filter(why -> !why.equals(task(id).status().err()));
  }

  /**
   * Tries the task again in any round, and asks for one when its service or a task of it changes.
   */
  void hold(TaskId id) {
    tried(id);
    watch(id, task(id).serviceId());
  }

  /** Asks for a round when this service or a task of it changes, for a task that is held. */
  void watch(TaskId id, ServiceId service) {
    held.computeIfAbsent(service, key -> new HashSet<>()).add(id);
  }

  /** Asks for a round at this time, for a task that is held. */
  void retryAt(TaskId id, Instant time) {
    deadlines.put(id, time);
  }

  void changed(ServiceId service) {
    Optional.ofNullable(held.remove(service)).ifPresent(ids -> ids.forEach(this::tryAgain));
  }

  private void tryAgain(TaskId id) {
    Optional.ofNullable(places.get(id)).ifPresent(place -> untried.put(place, id));
  }

  void roomMayHaveCome() {
    roomMayHaveCome = true;
  }

  boolean hasWork() {
    return roomMayHaveCome ? !all.isEmpty() : !untried.isEmpty();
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
    List<TaskId> due = List.copyOf(roomMayHaveCome ? all.keySet() : untried.values());
    roomMayHaveCome = false;
    deadlines.clear();
    return due;
  }

  /** Follows a step of the clock, given the tasks with their moved times. */
  void shift(Duration step, Map<TaskId, Versioned<Task>> moved) {
    all.replaceAll(moved::getOrDefault);
    deadlines.replaceAll((_, time) -> time.plus(step));
  }
}
