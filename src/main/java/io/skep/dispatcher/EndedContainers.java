package io.skep.dispatcher;

import io.skep.entity.task.Task;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.probe.TaskProbe.Finding;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides the status of tasks whose containers have ended while their node's engine or daemon is
 * unavailable, so that the exit code is unknown. Such a task first gets the error {@link
 * TaskStatus#CONTAINER_ENDED}, which stops its connections. It fails only later, because its node
 * may still report the exit code. Times are nanoseconds of a monotonic clock. Not thread-safe.
 */
final class EndedContainers {
  /** How long to wait for the exit code if the task's fate does not depend on it. */
  static final Duration WAIT = Duration.ofSeconds(10);

  private static final String LOST =
      "task: its container ended while the node's engine or daemon was away";

  private final Duration longWait;

  /** When each task was first seen with the error. */
  private final Map<TaskId, Long> since = new HashMap<>();

  /**
   * Starts with the tasks that already have the error.
   *
   * @param longWait how long to wait for the exit code if the task may have completed its work
   */
  EndedContainers(SwarmView view, Duration longWait, long now) {
    this.longWait = longWait;
    view.tasks().forEach((id, task) -> follow(id, task.value(), now));
  }

  void follow(SwarmView view, List<LoggedEvent> events, long now) {
    for (LoggedEvent event : events) {
      if (event.kind() == EntityKind.TASK) {
        TaskId id = new TaskId(event.id());
        view.task(id)
            .ifPresentOrElse(task -> follow(id, task.value(), now), () -> since.remove(id));
      }
    }
  }

  private void follow(TaskId id, Task task, long now) {
    if (task.status().hasLostContainer()) {
      since.putIfAbsent(id, now);
    } else {
      since.remove(id);
    }
  }

  /** Returns the new statuses to store, given the results of probing the hosts, by task ID. */
  Map<TaskId, TaskStatus> look(
      SwarmView view, Map<String, Finding> findings, long now, Instant time) {
    Map<TaskId, TaskStatus> changes = new HashMap<>();
    since.forEach(
        (id, first) ->
            view.task(id)
                .map(Versioned::value)
                .filter(task -> now - first >= waitFor(task).toNanos())
                .ifPresent(task -> changes.put(id, ended(task, time))));
    findings.forEach(
        (text, finding) -> {
          TaskId id = new TaskId(text);
          TaskStatus status = view.task(id).map(task -> task.value().status()).orElse(null);
          if (status == null || status.state() != TaskState.RUNNING || status.wasStoppedByUser()) {
            return;
          }
          if (finding == Finding.ENDED && !status.hasLostContainer()) {
            changes.put(id, status.withError(time, TaskStatus.CONTAINER_ENDED));
          } else if (finding == Finding.RUNS && status.hasLostContainer()) {
            changes.put(id, status.withError(time, null));
          }
        });
    return changes;
  }

  /** Returns the log index of the event that causes the new status: the task's or its node's. */
  static long cause(SwarmView view, TaskId id) {
    Versioned<Task> task = view.task(id).orElseThrow();
    NodeId node = task.value().nodeId();
    return node == null || task.value().status().hasLostContainer()
        ? task.index()
        : view.node(node).map(Versioned::index).orElse(task.index());
  }

  /**
   * Waits longer for a task that should not run twice: a job, or a task that has no published ports
   * and is not always restarted.
   */
  private Duration waitFor(Task task) {
    EndpointSpec endpoint = task.endpoint();
    boolean always = RestartPolicy.of(task.spec()).alwaysRestarts();
    boolean serves = endpoint != null && endpoint.ports() != null && !endpoint.ports().isEmpty();
    return !task.isWanted() || (task.desired() == TaskState.RUNNING && (always || serves))
        ? WAIT
        : longWait;
  }

  private static TaskStatus ended(Task task, Instant time) {
    ContainerStatus was = task.status().containerStatus();
    ContainerStatus container =
        was == null
            ? null
            : new ContainerStatus(was.containerId(), 0, 0, was.remoteVolumes(), was.keptVolumes());
    return !task.isWanted()
        ? new TaskStatus(time, TaskState.SHUTDOWN, "shutdown", null, container, null)
        : new TaskStatus(time, TaskState.FAILED, TaskStatus.INTERRUPTED, LOST, container, null);
  }
}
