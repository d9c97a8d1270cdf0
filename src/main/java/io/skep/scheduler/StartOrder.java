package io.skep.scheduler;

import io.skep.entity.task.Task;
import io.skep.model.Feature;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StartAfter;
import io.skep.model.spec.TaskState;
import io.skep.state.SwarmView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Determines, for one scheduling round, which services must wait for others to run because of the
 * {@link StartAfter} label. A service that has had a task on a node no longer waits, so that a
 * failing database does not keep the tasks of its clients from being replaced.
 */
final class StartOrder {
  private final SwarmView view;
  private final Map<ServiceId, Optional<String>> awaited = new HashMap<>();

  StartOrder(SwarmView view) {
    this.view = view;
  }

  /** Returns the name of a service that has to run before the task may start. */
  Optional<String> awaitedService(Task task) {
    return awaited.computeIfAbsent(task.serviceId(), this::firstAwaited);
  }

  static String waitingMessage(String service) {
    return "waiting for service %s to run; remove the label %s to start without it"
        .formatted(service, StartAfter.LABEL);
  }

  private Optional<String> firstAwaited(ServiceId id) {
    return view.service(id).map(service -> StartAfter.serviceNames(service.value().spec())).stream()
        .flatMap(List::stream)
        .filter(name -> view.serviceNamed(name).filter(this::isUp).isEmpty())
        .findFirst()
        .filter(_ -> view.supports(Feature.START_AFTER)) // not until the swarm is upgraded
        .filter(_ -> tasks(id).stream().noneMatch(task -> task.state().isAfter(TaskState.PENDING)));
  }

  /** Whether all replicas run and are healthy. A job counts as up, because it serves nobody. */
  private boolean isUp(ServiceId id) {
    ServiceSpec spec = view.service(id).orElseThrow().value().spec();
    List<Task> tasks = tasks(id);
    long serving = tasks.stream().filter(Task::isServing).count();
    return spec.runsToCompletion() || serving >= spec.replicas().orElse(1L);
  }

  private List<Task> tasks(ServiceId id) {
    return view.tasksOf(id).stream().map(task -> view.task(task).orElseThrow().value()).toList();
  }
}
