package io.skep.agent.container;

import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.Engine;
import io.skep.model.spec.Ending;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.AssignedTask;
import java.util.Objects;

/**
 * Whether a user's {@code docker stop} keeps a task's container stopped without ending the task.
 * For a service with Docker Compose semantics it does, until the engine restarts, so that a backup
 * tool can rely on it.
 */
enum UserStop {
  /** No such stop: the task ends with its container. */
  NONE,
  /** The container stays stopped, and the task continues. */
  STOPPED,
  /** The container has been started again in the meantime, as by {@code docker restart}. */
  RESTARTED;

  /** Classifies an exited container; falls back on the last status if the cause is lost. Blocks. */
  static UserStop of(Engine engine, AssignedTask task, TaskStatus lastStatus, ContainerView ended) {
    if (!task.dependencies().asCompose()) { // no Docker Compose semantics
      return NONE;
    }
    boolean isStopped =
        new ExitCauses(engine)
            .find(ended.id())
            .map(ending -> ending.kind() == Ending.Kind.STOPPED)
            .orElse(lastStatus.wasStoppedByUser());
    // If the container was started again, the engine's answer above is about the new run.
    if (engine
        .inspect(ended.id())
        .filter(current -> !Objects.equals(current.startedAt(), ended.startedAt()))
        .isPresent()) {
      return RESTARTED;
    }
    return isStopped ? STOPPED : NONE;
  }
}
