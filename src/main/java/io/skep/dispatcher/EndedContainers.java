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
import io.skep.protocol.probe.TaskProbe.Liveness;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides the status of tasks whose containers have ended while their node's Docker Engine or Skep
 * daemon is unavailable, so that the exit code is unknown. Such a task first gets the error {@link
 * TaskStatus#CONTAINER_ENDED}, which stops its connections. It fails only later, because its node
 * may still report the exit code. Times are nanoseconds of a monotonic clock. Not thread-safe.
 */
final class EndedContainers {
  /** How long to wait for the exit code if the task's fate does not depend on it. */
  static final Duration SHORT_WAIT = Duration.ofSeconds(10);

  private static final String LOST_MESSAGE =
      "task: its container ended while the node's engine or daemon was away";

  private final Duration longWait;

  /** When each task was first seen with the error. */
  private final Map<TaskId, Long> errorSeenAt = new HashMap<>();

  /** {@code longWait} is the wait for the exit code if the task may have completed its work. */
  EndedContainers(SwarmView view, Duration longWait, long now) {
    this.longWait = longWait;
    view.tasks().forEach((id, task) -> track(id, task.value(), now));
  }

  void track(SwarmView view, List<LoggedEvent> events, long now) {
    for (LoggedEvent event : events) {
      if (event.kind() == EntityKind.TASK) {
        TaskId id = new TaskId(event.id());
        view.task(id)
            .ifPresentOrElse(task -> track(id, task.value(), now), () -> errorSeenAt.remove(id));
      }
    }
  }

  private void track(TaskId id, Task task, long now) {
    if (task.status().hasContainerEndedError()) {
      errorSeenAt.putIfAbsent(id, now);
    } else {
      errorSeenAt.remove(id);
    }
  }

  /** Returns the new statuses to store; {@code findings} says by task ID if the container runs. */
  Map<TaskId, TaskStatus> statusChanges(
      SwarmView view, Map<String, Liveness> findings, long now, Instant wallTime) {
    Map<TaskId, TaskStatus> changes = new HashMap<>();
    errorSeenAt.forEach(
        (id, seenAt) ->
            view.task(id)
                .map(Versioned::value)
                .filter(task -> now - seenAt >= exitCodeTimeout(task).toNanos())
                .ifPresent(task -> changes.put(id, finalStatus(task, wallTime))));
    findings.forEach(
        (taskId, finding) -> {
          TaskId id = new TaskId(taskId);
          TaskStatus status = view.task(id).map(task -> task.value().status()).orElse(null);
          if (status == null || status.state() != TaskState.RUNNING || status.wasStoppedByUser()) {
            return;
          }
          if (finding == Liveness.ENDED && !status.hasContainerEndedError()) {
            changes.put(id, status.withError(wallTime, TaskStatus.CONTAINER_ENDED));
          } else if (finding == Liveness.RUNNING && status.hasContainerEndedError()) {
            changes.put(id, status.withError(wallTime, null));
          }
        });
    return changes;
  }

  /** Returns the log index of the event that causes the new status: the task's or its node's. */
  static long causeIndex(SwarmView view, TaskId id) {
    Versioned<Task> task = view.task(id).orElseThrow();
    NodeId node = task.value().nodeId();
    return node == null || task.value().status().hasContainerEndedError()
        ? task.index()
        : view.node(node).map(Versioned::index).orElse(task.index());
  }

  /**
   * Waits longer for a task that should not run twice: a job, or a task that has no published ports
   * and is not always restarted. A task is "wanted" while its desired state says it should run.
   */
  private Duration exitCodeTimeout(Task task) {
    EndpointSpec endpoint = task.endpoint();
    boolean alwaysRestarts = RestartPolicy.of(task.spec()).alwaysRestarts();
    boolean hasPorts = endpoint != null && endpoint.ports() != null && !endpoint.ports().isEmpty();
    return !task.isWanted() || (task.desired() == TaskState.RUNNING && (alwaysRestarts || hasPorts))
        ? SHORT_WAIT
        : longWait;
  }

  private static TaskStatus finalStatus(Task task, Instant wallTime) {
    ContainerStatus previous = task.status().containerStatus();
    ContainerStatus container =
        previous == null
            ? null
            : new ContainerStatus(
                previous.containerId(), 0, 0, previous.remoteVolumes(), previous.keptVolumes());
    return !task.isWanted()
        ? new TaskStatus(wallTime, TaskState.SHUTDOWN, "shutdown", null, container, null)
        : new TaskStatus(
            wallTime, TaskState.FAILED, TaskStatus.INTERRUPTED, LOST_MESSAGE, container, null);
  }
}
