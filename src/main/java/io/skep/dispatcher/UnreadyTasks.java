package io.skep.dispatcher;

import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.ContainerStatus;
import io.skep.state.SwarmView;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Routes connections to the unhealthy tasks of a service with Compose semantics ({@link
 * ComposeService}), as Compose does, but only while the service has no healthy task, so that an
 * update loses no connection.
 */
final class UnreadyTasks {
  private UnreadyTasks() {}

  /** Whether a task gets connections although its health check does not pass. */
  static boolean servesAsFallback(SwarmView view, Task task) {
    return isUnready(task)
        && view.tasksOf(task.serviceId()).stream()
            .noneMatch(id -> view.task(id).orElseThrow().value().isServing());
  }

  /** Returns the tasks whose {@link #servesAsFallback} may flip as the given tasks change. */
  static List<TaskId> affectedBy(SwarmView before, SwarmView after, Collection<TaskId> changed) {
    return changed.stream()
        .flatMap(id -> Stream.concat(before.task(id).stream(), after.task(id).stream()))
        .filter(task -> task.value().isServing())
        .map(task -> task.value().serviceId())
        .distinct()
        .filter(service -> hasComposeSpec(after, service))
        .flatMap(service -> after.tasksOf(service).stream())
        .filter(id -> isUnready(after.task(id).orElseThrow().value()))
        .toList();
  }

  /** Whether the current or previous spec has Compose semantics; an update may switch them. */
  private static boolean hasComposeSpec(SwarmView view, ServiceId id) {
    return view.service(id).stream()
        .flatMap(
            each ->
                Stream.concat(
                    Stream.of(each.value().spec()), Stream.ofNullable(each.value().previousSpec())))
        .flatMap(spec -> Stream.ofNullable(spec.taskTemplate()))
        .anyMatch(ComposeService::hasComposeBehaviour);
  }

  /** Whether a Compose-style task should run and has a live process, but is not healthy. */
  private static boolean isUnready(Task task) {
    ContainerStatus container = task.status().containerStatus();
    return task.isRunnable()
        && !task.isServing()
        && !task.status().hasContainerEndedError()
        && container != null
        && container.pid() != 0
        && ComposeService.hasComposeBehaviour(task.spec());
  }
}
