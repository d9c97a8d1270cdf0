package io.skep.orchestrator.deploy;

import static java.util.Objects.requireNonNull;

import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskOutcome;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.spec.ReplicatedJob;
import io.skep.model.spec.TaskState;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides from its tasks whether a job service has completed. */
public final class JobOutcome {
  private JobOutcome() {}

  /**
   * Whether the job's current run has completed, or no run is due. For a global job, ignores tasks
   * that were interrupted on a node that is down, drained or removed.
   */
  public static boolean isComplete(SwarmView view, ServiceId id) {
    Service job = view.service(id).orElseThrow().value();
    List<Task> tasks =
        view.tasksOf(id).stream()
            .map(task -> view.task(task).orElseThrow().value())
            .filter(task -> task.revision() == job.revision())
            .toList();
    List<Task> done = tasks.stream().filter(task -> task.state() == TaskState.COMPLETE).toList();
    if (job.runsNoTasks()) { // stopped, rolled back, or scheduled and not yet due
      return true;
    }
    ReplicatedJob replicated = requireNonNull(job.spec().mode()).replicatedJob();
    if (replicated != null) {
      return done.stream().map(Task::slot).distinct().count()
          >= Objects.requireNonNullElse(replicated.totalCompletions(), 1L);
    }
    Set<NodeId> nodes =
        done.stream().map(task -> requireNonNull(task.nodeId())).collect(Collectors.toSet());
    // A global job needs a completed task on each node where a task may still run or has run.
    return !done.isEmpty()
        && tasks.stream()
            .filter(task -> task.isRunnable() || task.outcome().countsAsJobRun())
            .filter(
                task -> task.outcome() != TaskOutcome.INTERRUPTED || isNodeAvailable(view, task))
            .allMatch(task -> nodes.contains(task.nodeId()));
  }

  private static boolean isNodeAvailable(SwarmView view, Task task) {
    return view.node(requireNonNull(task.nodeId()))
        .filter(node -> !node.value().isDown() && !node.value().isDrained())
        .isPresent();
  }
}
