package io.skep.orchestrator.deploy;

import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.deployment.StackChanges;
import io.skep.entity.task.Task;
import io.skep.model.OneOff;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tasks that may still write to storage which their service has given up, as those of a removed
 * service do until they have stopped. No step of the deployment need know of them.
 */
record Stragglers(SwarmView view, StackChanges changes) {
  /** Returns those of removed services and of the stack's own. */
  Stream<TaskId> all() {
    Set<ServiceId> own =
        changes.services().stream().map(ServiceStep::id).collect(Collectors.toSet());
    return view.tasksByService().keySet().stream()
        .filter(id -> own.contains(OneOff.owner(id)) || view.service(OneOff.owner(id)).isEmpty())
        .flatMap(id -> view.tasksOf(id).stream())
        .filter(id -> Holdings.isAlive(view, task(id)) && givenUp(task(id)).findAny().isPresent());
  }

  /** Returns the names of the services whose tasks have storage that this step takes. */
  List<String> before(ServiceStep step) {
    Set<String> taken = Holdings.takenStorage(step);
    return taken.isEmpty()
        ? List.of()
        : all()
            .map(this::task)
            .filter(task -> !OneOff.owner(task.serviceId()).equals(step.id()))
            .filter(task -> givenUp(task).anyMatch(taken::contains))
            .map(task -> OneOff.ownerName(task.serviceName()))
            .distinct()
            .sorted()
            .toList();
  }

  private Task task(TaskId id) {
    return view.task(id).orElseThrow().value();
  }

  private Stream<String> givenUp(Task task) {
    return Holdings.storage(task.spec())
        .filter(
            storage ->
                view.service(OneOff.owner(task.serviceId())).stream()
                    .flatMap(service -> Holdings.storage(service.value().spec().taskTemplate()))
                    .noneMatch(storage::equals));
  }
}
