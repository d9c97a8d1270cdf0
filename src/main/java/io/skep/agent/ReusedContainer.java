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
  /** Takes the previous container in place of the new one, unless that was started. Blocks. */
  void take() {
    String slot = task.name().substring(0, task.name().lastIndexOf('.') + 1);
    Optional.ofNullable(task.met().previousContainer())
        .flatMap(engine::inspect)
        .filter(it -> it.startedAt() != null)
        .filter(it -> it.name().startsWith(slot) && !it.name().equals(task.name()))
        .filter(_ -> engine.inspect(task.name()).map(ContainerView::startedAt).isEmpty())
        .ifPresent(
            it -> {
              engine.stop(it.id(), TaskWork.grace(task)); // A user may just have started it.
              engine.reuse(it.id(), task.name());
            });
  }

  /** Returns the ID of the task that a reused container was created for; empty for any other. */
  static Optional<String> firstTask(ContainerView container) {
    return Optional.ofNullable(container.labels().get(TaskLabels.FIRST_TASK_ID));
  }
}
