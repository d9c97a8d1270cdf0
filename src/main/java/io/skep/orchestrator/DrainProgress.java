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
 * How far the drain of a node is. It is read from the view, and the reasons are the planner's own.
 *
 * @param tasks those that were on the node when the drain began, as far as the view still has them
 */
public record DrainProgress(NodeDrain drain, List<Departure> tasks) {
  /** Where a task is on its way off the node. */
  public enum Phase {
    /** It is not told to stop yet. */
    WAITING,
    STOPPING,
    /** It has stopped, and its replacement is on its way. */
    STARTING,
    /** Its replacement runs, or has completed. */
    MOVED,
    /** It has ended, and is not meant to run elsewhere. */
    STOPPED,
    /** It has stopped, and its replacement fails or finds no node. */
    UNREPLACED
  }

  /**
   * One task of the node.
   *
   * @param reason empty if the phase says all
   * @param to the node of its replacement, if there is one
   * @param overdue whether it was still there at the deadline
   * @param stays whether it runs, and cannot be replaced on another node before the deadline
   */
  public record Departure(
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

  /** Whether the node is empty, and no replacement is on its way. */
  public boolean isDone() {
    return tasks.stream().allMatch(each -> each.phase().compareTo(Phase.STARTING) > 0);
  }

  /** Whether no task has been cut off by the deadline, or is without a replacement. */
  public boolean isClean() {
    return tasks.stream().noneMatch(each -> each.overdue() || each.phase() == Phase.UNREPLACED);
  }
}
