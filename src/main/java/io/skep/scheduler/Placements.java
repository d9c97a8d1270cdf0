package io.skep.scheduler;

import io.skep.entity.task.SchedulingRound;
import io.skep.entity.task.TaskCommand;
import io.skep.model.LeftData;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.GenericResource;
import io.skep.model.volume.TaskVolume;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a scheduling round. */
public record Placements(List<Placed> placed, List<Waiting> waiting) {
  public Placements {
    placed = List.copyOf(placed);
    waiting = List.copyOf(waiting);
  }

  /**
   * A task and the node chosen for it.
   *
   * @param resources the generic resources that the task gets; null for none
   * @param preassigned whether the task already had its node, as for global services
   * @param leftBehind the local volumes of the task's slot that stay on other nodes
   * @param volumes the task's cluster volumes
   */
  public record Placed(
      TaskId task,
      NodeId node,
      @Nullable List<GenericResource> resources,
      boolean preassigned,
      List<LeftData> leftBehind,
      List<TaskVolume> volumes) {
    public TaskCommand assignCommand(TaskStatus status, @Nullable SchedulingRound round) {
      return new TaskCommand.AssignTask(node, status, resources, round, null, leftBehind, volumes);
    }
  }

  /** A task that no node can run at the moment, with Docker Swarm's error message. */
  public record Waiting(TaskId task, String error) {}

  public boolean isEmpty() {
    return placed.isEmpty() && waiting.isEmpty();
  }
}
