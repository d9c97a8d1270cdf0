package io.skep.orchestrator;

import io.skep.entity.task.Task;
import io.skep.model.spec.TaskState;
import java.util.Optional;

/** Tells that a task has its node, and waits there for a cluster volume. */
public final class VolumeWait {
  private VolumeWait() {}

  /** Returns the reason that the leader has put into its status; empty if there is no such wait. */
  public static Optional<String> of(Task task) {
    return Optional.ofNullable(task.status().err())
        .filter(
            why ->
                task.isRunnable() && lacksContainer(task) && why.startsWith("waiting for volume "));
  }

  /** Whether it has cluster volumes and no container, which it gets only once they are mounted. */
  public static boolean lacksContainer(Task task) {
    return !task.volumes().isEmpty()
        && TaskState.RUNNING.isAfter(task.state())
        && !task.status().namesContainer();
  }
}
