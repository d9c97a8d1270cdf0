package io.skep.orchestrator;

import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.state.NodeDrain;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a node's drain, computed from the swarm's state. Lists the tasks that were on the
 * node when the drain began, unless they have since been deleted.
 */
public record DrainProgress(NodeDrain drain, List<TaskProgress> tasks) {
  /** Where a task is on its way off the node. */
  public enum Phase {
    /** The task has not been told to stop yet. */
    WAITING,
    STOPPING,
    /** The task has stopped, and its replacement is starting. */
    STARTING,
    /** The replacement is running, or has completed. */
    MOVED,
    /** The task has ended, and is not meant to run elsewhere. */
    STOPPED,
    /** The task has stopped, and its replacement fails or finds no node. */
    UNREPLACED
  }

  /**
   * The progress of one task.
   *
   * @param reason an explanation of the phase; may be empty
   * @param to the node of the replacement, if any
   * @param overdue whether the task was still on the node at the drain's deadline
   * @param stays whether the task is running, and cannot be replaced before the deadline
   */
  public record TaskProgress(
      TaskId id,
      Task task,
      Phase phase,
      String reason,
      @Nullable NodeId to,
      boolean overdue,
      boolean stays) {}

  /** Returns the progress; empty if the node is not drained. */
  public static Optional<DrainProgress> of(SwarmView view, NodeId node, Instant now) {
    return NodeDrain.of(view, node)
        .map(
            drain ->
                new DrainProgress(
                    drain,
                    view.tasksOn(node).stream()
                        .map(id -> view.task(id).orElseThrow().value().serviceId())
                        .distinct()
                        .flatMap(
                            service ->
                                new Departures(view, service, node, drain, now).all().stream())
                        .sorted(Comparator.comparing(each -> each.task().serviceName()))
                        .toList()));
  }

  /** Whether the node is empty, and no replacement is still starting. */
  public boolean isDone() {
    return tasks.stream().allMatch(each -> each.phase().compareTo(Phase.STARTING) > 0);
  }

  /** Whether no task was cut off by the deadline or is left without a replacement. */
  public boolean isClean() {
    return tasks.stream().noneMatch(each -> each.overdue() || each.phase() == Phase.UNREPLACED);
  }
}
