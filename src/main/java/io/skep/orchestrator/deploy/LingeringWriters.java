package io.skep.orchestrator.deploy;

import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.deployment.StackChanges;
import io.skep.entity.task.Task;
import io.skep.model.OneOffNames;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the tasks that may still write to storage which their service no longer mounts, such as the
 * stopping tasks of a removed service. A one-off task ({@code skep run}) has a derived service ID
 * and name, and counts for the "real" service that it came from.
 */
record LingeringWriters(SwarmView view, StackChanges changes) {
  /** Returns such tasks of all removed services, and of the services that are being deployed. */
  Stream<TaskId> all() {
    Set<ServiceId> deployedIds =
        changes.services().stream().map(ServiceStep::id).collect(Collectors.toSet());
    return view.tasksByService().keySet().stream()
        .filter(
            id ->
                deployedIds.contains(OneOffNames.realServiceId(id))
                    || view.service(OneOffNames.realServiceId(id)).isEmpty())
        .flatMap(id -> view.tasksOf(id).stream())
        .filter(
            id ->
                ExclusiveResources.isActiveOnLiveNode(view, task(id))
                    && releasedStorage(task(id)).findAny().isPresent());
  }

  /** Names the services whose tasks still use storage that this step will start writing to. */
  List<String> servicesBlocking(ServiceStep step) {
    Set<String> acquired = ExclusiveResources.newlyWrittenStorage(step);
    return acquired.isEmpty()
        ? List.of()
        : all()
            .map(this::task)
            .filter(task -> !OneOffNames.realServiceId(task.serviceId()).equals(step.id()))
            .filter(task -> releasedStorage(task).anyMatch(acquired::contains))
            .map(task -> OneOffNames.realServiceName(task.serviceName()))
            .distinct()
            .sorted()
            .toList();
  }

  private Task task(TaskId id) {
    return view.task(id).orElseThrow().value();
  }

  private Stream<String> releasedStorage(Task task) {
    return ExclusiveResources.writableStorage(task.spec())
        .filter(
            storage ->
                view.service(OneOffNames.realServiceId(task.serviceId())).stream()
                    .flatMap(
                        service ->
                            ExclusiveResources.writableStorage(
                                service.value().spec().taskTemplate()))
                    .noneMatch(storage::equals));
  }
}
