package io.skep.simulation;

import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** What the tasks of one view count as in statistics, by the definitions of the manual. */
record Census(SwarmView view) {
  private static final Set<TaskState> FAILED =
      Set.of(TaskState.FAILED, TaskState.REJECTED, TaskState.ORPHANED);

  /** Returns how many tasks of the service should run. */
  long wanted(ServiceId id, Service service) {
    ServiceMode mode = service.spec().mode();
    if (mode.global() != null) {
      return newest(id, task -> String.valueOf(task.nodeId())).filter(this::isExpected).count();
    }
    if (mode.replicated() == null) {
      return 0;
    }
    long finished = newest(id, Task::slot).filter(Census::hasFinished).count();
    return Math.max(0, mode.replicated().replicas() - finished);
  }

  /** Returns how many tasks of the service run. */
  long running(ServiceId id) {
    return view.tasksOf(id).stream().map(task -> Past.task(view, task)).filter(this::runs).count();
  }

  private Stream<Task> newest(ServiceId id, Function<Task, Object> slot) {
    Map<Object, Versioned<Task>> newest = new HashMap<>();
    for (TaskId task : view.tasksOf(id)) {
      Versioned<Task> entry = view.task(task).orElseThrow();
      newest.merge(
          slot.apply(entry.value()), entry, (a, b) -> a.createdIndex() > b.createdIndex() ? a : b);
    }
    return newest.values().stream().map(Versioned::value);
  }

  private boolean runs(Task task) {
    return task.state() == TaskState.RUNNING
        && task.desired() == TaskState.RUNNING
        && !isLost(task);
  }

  /** Whether the task has a node, which is down or was removed. */
  boolean isLost(Task task) {
    Node node = Past.node(view, task.nodeId());
    return task.nodeId() != null && (node == null || node.isDown());
  }

  /** Whether the task could not run, or ended although it should run on. */
  static boolean hasFailed(Task task) {
    return task.state() == TaskState.COMPLETE
        ? !mayFinish(task)
        : FAILED.contains(task.state())
            && !TaskStatus.EVICTED.equals(task.status().message())
            && !TaskStatus.VOLUME_DRAINED.equals(task.status().message());
  }

  private static boolean mayFinish(Task task) {
    RestartPolicy policy = task.spec().restartPolicy();
    return policy != null
        && Set.of("none", "on-failure").contains(String.valueOf(policy.condition()));
  }

  private static boolean hasFinished(Task task) {
    return task.state() == TaskState.COMPLETE
        && task.desired() != TaskState.REMOVE
        && mayFinish(task);
  }

  private boolean isExpected(Task task) {
    Node node = Past.node(view, task.nodeId());
    if (node == null || node.isDown() || hasFinished(task)) {
      return false;
    }
    return !task.desired().isAfter(TaskState.COMPLETE)
        || (task.desired() == TaskState.SHUTDOWN && !node.isDrained() && hasFailed(task));
  }
}
