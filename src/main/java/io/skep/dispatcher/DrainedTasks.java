package io.skep.dispatcher;

import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tasks that should stop, but may still get connections: their nodes are told only when all other
 * nodes send new connections elsewhere. So an update of a service loses no request. If there is
 * nowhere else, waiting would only make the outage longer.
 */
final class DrainedTasks {
  /** How long to wait for nodes that do not answer. */
  static final Duration LIMIT = Duration.ofSeconds(3);

  private record Waiting(long version, Instant until) {}

  private final Map<TaskId, Waiting> waiting = new LinkedHashMap<>();

  /**
   * Whether a task must wait, because it took connections before this change and should stop now.
   * Tasks of a removed service need not wait.
   */
  static boolean mustWait(SwarmView before, SwarmView after, TaskId id) {
    Task old = before.task(id).map(Versioned::value).orElse(null);
    Task now = after.task(id).map(Versioned::value).orElse(null);
    return old != null
        && now != null
        && old.state() == TaskState.RUNNING
        && !old.heldAddresses().isEmpty()
        && !old.desired().isAfter(TaskState.COMPLETE)
        && now.desired().isAfter(TaskState.COMPLETE)
        && after.services().containsKey(now.serviceId());
  }

  /** Lets a task wait until all nodes have applied this version of the networks. */
  void add(TaskId task, long version, Instant now) {
    waiting.put(task, new Waiting(version, now.plus(LIMIT)));
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  boolean contains(TaskId task) {
    return waiting.containsKey(task);
  }

  /** Removes and returns the tasks that need not wait any longer. */
  List<TaskId> release(SwarmView view, long applied, Instant now) {
    Map<ServiceId, Boolean> served = new HashMap<>();
    List<TaskId> released = new ArrayList<>();
    waiting.forEach(
        (task, each) -> {
          boolean elsewhere =
              view.task(task)
                  .map(it -> it.value().serviceId())
                  .map(service -> served.computeIfAbsent(service, id -> isServed(view, id)))
                  .orElse(false);
          if (!elsewhere || each.version() <= applied || !now.isBefore(each.until())) {
            released.add(task);
          }
        });
    released.forEach(waiting::remove);
    return released;
  }

  private static boolean isServed(SwarmView view, ServiceId service) {
    return view.tasksOf(service).stream()
        .flatMap(id -> view.task(id).stream())
        .map(Versioned::value)
        .filter(task -> task.state() == TaskState.RUNNING && task.isRunnable())
        .flatMap(task -> Optional.ofNullable(task.nodeId()).flatMap(view::node).stream())
        .anyMatch(node -> !node.value().isDown() && !node.value().isSilent());
  }
}
