package io.skep.agent;

import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.TaskLabels;
import io.skep.protocol.AssignedTask;
import java.util.Optional;

/**
 * Gives a task the container of its slot's previous task, if the managers name one. The task is
 * prepared with a new container like any other, and keeps that if the previous one is gone or no
 * longer fits. {@link OneWriter} lets it wait until the previous one has stopped.
 */
record ReusedContainer(Engine engine, AssignedTask task) {
  /**
   * Takes the previous container in place of the new one, unless that was started. Blocks.
   *
   * @return why the task keeps its new container although the managers have named another
   */
  Optional<String> take() {
    String id = task.met().previousContainer();
    if (id == null || engine.inspect(task.name()).map(ContainerView::startedAt).isPresent()) {
      return Optional.empty();
    }
    ContainerView previous = engine.inspect(id).orElse(null);
    if (previous == null) {
      return Optional.of("the previous one was removed");
    }
    String slot = task.name().substring(0, task.name().lastIndexOf('.') + 1);
    if (previous.startedAt() == null
        || !previous.name().startsWith(slot)
        || previous.name().equals(task.name())) {
      return Optional.empty();
    }
    engine.stop(id, TaskWork.grace(task)); // A user may just have started it.
    return engine
        .reuse(id, task.name())
        .map(
            setting ->
                "its %s changed; the files outside of volumes stay in %s"
                    .formatted(setting, previous.name()));
  }

  /** Returns the ID of the task that a reused container was created for; empty for any other. */
  static Optional<String> firstTask(ContainerView container) {
    return Optional.ofNullable(container.labels().get(TaskLabels.FIRST_TASK_ID));
  }
}
