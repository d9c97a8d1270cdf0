package io.skep.orchestrator;

import io.skep.entity.task.Task;
import io.skep.model.spec.TaskState;
import java.util.Optional;

/** Detects that an assigned task is waiting on its node for a cluster volume. */
public final class VolumeWait {
  private VolumeWait() {}

  /** Returns the reason from the task's status; empty if the task is not waiting for a volume. */
  public static Optional<String> reasonOf(Task task) {
    return Optional.ofNullable(task.status().err())
        .filter(
            reason ->
                task.isRunnable()
                    && lacksContainer(task)
                    && reason.startsWith("waiting for volume "));
  }

  /** Whether the task has cluster volumes but no container, which is created after the mounts. */
  public static boolean lacksContainer(Task task) {
    return !task.volumes().isEmpty()
        && TaskState.RUNNING.isAfter(task.state())
        && !task.status().hasContainerId();
  }
}
