package io.skep.agent;

import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.Engine;
import io.skep.model.spec.Ending;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.AssignedTask;
import java.util.Objects;

/**
 * Whether {@code docker stop} holds a task's container. Under Compose's rules it does until the
 * engine restarts, so that a backup tool can rely on it.
 */
enum UserStop {
  /** The end of the container is that of its task. */
  NONE,
  /** The container stays stopped, and the task goes on. */
  LASTS,
  /** The container has been started again meanwhile, as by {@code docker restart}. */
  OVER;

  /**
   * Judges a container that was seen to have ended. Blocks.
   *
   * @param last the task's status so far, which remembers a stop when the engine has forgotten it
   */
  static UserStop of(Engine engine, AssignedTask task, TaskStatus last, ContainerView ended) {
    if (!task.met().asCompose()) {
      return NONE;
    }
    boolean isStopped =
        new ContainerEnds(engine)
            .of(ended.id())
            .map(ending -> ending.kind() == Ending.Kind.STOPPED)
            .orElse(last.wasStoppedByUser());
    // After another start, the engine's answer is about the next run.
    if (engine
        .inspect(ended.id())
        .filter(now -> !Objects.equals(now.startedAt(), ended.startedAt()))
        .isPresent()) {
      return OVER;
    }
    return isStopped ? LASTS : NONE;
  }
}
