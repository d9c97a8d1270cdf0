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
  /** Copies the lists. */
  public Placements {
    placed = List.copyOf(placed);
    waiting = List.copyOf(waiting);
  }

  /**
   * A task and its node.
   *
   * @param resources the generic resources that it gets, null for none
   * @param preassigned whether the node was given, as for global services
   * @param leftBehind the volumes of its slot that are on other nodes
   * @param volumes its cluster volumes
   */
  public record Placed(
      TaskId task,
      NodeId node,
      @Nullable List<GenericResource> resources,
      boolean preassigned,
      List<LeftData> leftBehind,
      List<TaskVolume> volumes) {
    /** Returns the command that stores this. */
    public TaskCommand command(TaskStatus status, @Nullable SchedulingRound round) {
      return new TaskCommand.AssignTask(node, status, resources, round, null, leftBehind, volumes);
    }
  }

  /** A task that no node can run now, with Swarm's message. */
  public record Waiting(TaskId task, String error) {}

  /** Whether there is nothing to store. */
  public boolean isEmpty() {
    return placed.isEmpty() && waiting.isEmpty();
  }
}
