package io.skep.api.service;

import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.json.DockerJson;
import io.skep.model.spec.ReplicatedJob;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.TaskState;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import org.jspecify.annotations.Nullable;

/**
 * The numbers of running, desired and completed tasks of a service. Tasks that are shutting down,
 * or whose node is down, do not count as running. Docker Swarm counts them, and so may show {@code
 * 2/1} replicas for a while.
 */
@DockerJson
public record ServiceStatus(long runningTasks, long desiredTasks, long completedTasks) {

  public static ServiceStatus of(SwarmView view, ServiceId id, Service service) {
    long running = 0;
    long shouldRunCount = 0;
    long completed = 0;
    for (TaskId taskId : view.tasksOf(id)) {
      Task task = view.task(taskId).map(Versioned::value).orElse(null);
      if (task == null) {
        continue;
      }
      if (task.isRunning()
          && !task.status().hasContainerEndedError()
          && !task.status().wasStoppedByUser()
          && isNodeUp(view, task)) {
        running++;
      }
      if (shouldRun(task)) {
        shouldRunCount++;
      }
      if (task.state() == TaskState.COMPLETE && task.revision() == service.revision()) {
        completed++;
      }
    }
    return new ServiceStatus(
        running,
        // the spec from before an update's trial tasks
        desiredCount(service.withoutCanaries().spec().mode(), shouldRunCount),
        service.spec().runsToCompletion() ? completed : 0);
  }

  /** Whether the task should run now: not if it awaits its turn, or is an ended job task. */
  private static boolean shouldRun(Task task) {
    return task.desired() == TaskState.RUNNING
        || (task.desired() == TaskState.COMPLETE && !task.state().isTerminal());
  }

  private static boolean isNodeUp(SwarmView view, Task task) {
    NodeId node = task.nodeId();
    return node != null && view.node(node).filter(entry -> !entry.value().isDown()).isPresent();
  }

  /** As in Swarm, a replicated job desires its concurrency limit, even after it has completed. */
  private static long desiredCount(@Nullable ServiceMode mode, long shouldRunCount) {
    if (mode == null) {
      return shouldRunCount;
    }
    if (mode.replicated() != null) {
      Long replicas = mode.replicated().replicas();
      return replicas == null ? 1 : replicas;
    }
    ReplicatedJob job = mode.replicatedJob();
    if (job == null) {
      return shouldRunCount;
    }
    return job.maxConcurrent() == null ? 1 : job.maxConcurrent();
  }
}
