package io.skep.dispatcher;

import io.skep.entity.task.Task;
import io.skep.model.TaskId;
import io.skep.protocol.LogOptions;
import io.skep.state.SlotContainers;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The time range of a container's log that one task has written. Successive tasks that {@linkplain
 * SlotContainers reuse a container} split its log at the times at which they ended.
 *
 * @param containerOwner the latest task to use the container, under whose ID the node knows it
 */
record LogWindow(TaskId containerOwner, LogOptions options) {
  static LogWindow of(SwarmView view, TaskId id, LogOptions requested) {
    SlotContainers containers = new SlotContainers(view);
    TaskId owner = containers.containerOwner(id);
    Optional<Task> task = view.task(id).map(Versioned::value);
    Optional<Instant> begin =
        task.flatMap(containers::taskToReuse)
            .filter(previous -> containers.containerOwner(previous.id()).equals(owner))
            .flatMap(previous -> endTime(previous.task()))
            .map(time -> time.plusNanos(1));
    Optional<Instant> end = task.filter(_ -> !owner.equals(id)).flatMap(LogWindow::endTime);
    if (!owner.equals(id) && end.isEmpty()) {
      // Until the task's end time is known, its lines count as the owner's.
      return new LogWindow(id, requested);
    }
    return new LogWindow(
        owner,
        new LogOptions(
            requested.stdout(),
            requested.stderr(),
            requested.follow() && end.isEmpty(),
            Stream.concat(Stream.ofNullable(requested.since()), begin.stream())
                .max(Instant::compareTo)
                .orElse(null),
            Stream.concat(Stream.ofNullable(requested.until()), end.stream())
                .min(Instant::compareTo)
                .orElse(null),
            requested.tail(),
            requested.details()));
  }

  private static Optional<Instant> endTime(Task task) {
    return Optional.ofNullable(task.status().timestamp()).filter(_ -> task.state().isTerminal());
  }
}
