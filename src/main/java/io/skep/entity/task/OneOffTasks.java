package io.skep.entity.task;

import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.TaskState;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Reads the command and the exit code of a one-off task, which {@code skep run} creates. */
public final class OneOffTasks {
  private OneOffTasks() {}

  /** Returns the container's arguments if it has any, else its command. */
  public static List<String> command(TaskCreated task) {
    return Optional.ofNullable(task.spec().containerSpec())
        .map(it -> it.args() == null ? it.command() : it.args())
        .orElse(List.of());
  }

  /** Returns the exit code of a task's command; empty unless its node has seen it run and end. */
  public static Optional<Long> exitCode(Task task) {
    boolean reported =
        Set.of(TaskState.COMPLETE, TaskState.FAILED, TaskState.SHUTDOWN).contains(task.state());
    return Optional.ofNullable(task.status().containerStatus())
        .filter(_ -> reported && (task.runningAt() != null || task.state() == TaskState.COMPLETE))
        .filter(container -> !Objects.requireNonNullElse(container.containerId(), "").isEmpty())
        .map(ContainerStatus::exitCode);
  }
}
