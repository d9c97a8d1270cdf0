package io.skep.agent.container;

import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.TaskLabels;
import io.skep.protocol.AssignedTask;
import java.util.Optional;

/**
 * Lets a task reuse the container of the task that it replaces, if the managers name that
 * container. The task is first prepared with a new container like any other, and keeps the new one
 * if the previous one is gone or its settings differ. {@link SingleWriterRule} makes the task wait
 * until the previous container has stopped.
 */
record ReusedContainer(Engine engine, AssignedTask task) {
  /**
   * Replaces the task's new container with the previous one, unless the new one was started.
   * Blocks. Returns the reason to show if the previous one is gone or its settings differ.
   */
  Optional<String> tryReuse() {
    String id = task.dependencies().previousContainer();
    if (id == null || engine.inspect(task.name()).map(ContainerView::startedAt).isPresent()) {
      return Optional.empty();
    }
    ContainerView previous = engine.inspect(id).orElse(null);
    if (previous == null) {
      return Optional.of("the previous one was removed");
    }
    String slotPrefix = task.name().substring(0, task.name().lastIndexOf('.') + 1);
    // Reuse only a container that has run, for another task of the same slot (replica).
    if (previous.startedAt() == null
        || !previous.name().startsWith(slotPrefix)
        || previous.name().equals(task.name())) {
      return Optional.empty();
    }
    engine.stop(id, TaskWork.stopGracePeriod(task)); // A user may just have started it.
    return engine
        .reuse(id, task.name())
        .map(
            setting ->
                "its %s changed; the files outside of volumes stay in %s"
                    .formatted(setting, previous.name()));
  }

  /** Returns the ID of the task that a reused container was created for; empty for any other. */
  static Optional<String> originalTaskId(ContainerView container) {
    return Optional.ofNullable(container.labels().get(TaskLabels.FIRST_TASK_ID));
  }
}
