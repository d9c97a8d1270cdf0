package io.skep.simulation;

import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskCommand;
import io.skep.model.EntityKind;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.CanaryPolicy;
import io.skep.model.spec.GoDuration;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.SpecDrift;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks canaries against a model of its own: from the specs in the log alone, it knows which is
 * the last one that all tasks of a service were allowed to have.
 */
final class CanaryLaws {
  static final String OLD_SPEC = "until the promotion, only canaries have the new spec";
  static final String OLD_STAY = "no old task is stopped for a canary";
  static final String LAST_GOOD = "canaries are taken back to the last good spec";
  static final String SOAKED = "canaries promote themselves only after their time";

  /** The last good spec of each service whose canaries wait. */
  private final Map<String, ServiceSpec> good = new HashMap<>();

  void event(SwarmView before, SwarmView after, LoggedEvent logged) {
    if (logged.kind() != EntityKind.SERVICE) {
      return;
    }
    ServiceId id = new ServiceId(logged.id());
    switch (logged.recorded().event()) {
      case ServiceEvent.ServiceUpdated it ->
          updated(logged.id(), before.services().get(id).value().spec(), it.spec());
      case ServiceEvent.ServiceRolledBack it -> {
        ServiceSpec last = good.remove(logged.id());
        Laws.hold(
            LAST_GOOD,
            last == null
                || it.toRevision() != null
                || last.withMode(null).equals(it.spec().withMode(null)),
            last,
            it);
      }
      case ServiceEvent.CanariesPromoted _, ServiceEvent.ServiceRemoved _ ->
          good.remove(logged.id());
      default -> {}
    }
    after
        .service(id)
        .map(Versioned::value)
        .ifPresent(
            service -> {
              boolean waits = good.containsKey(logged.id());
              Laws.hold(
                  "canaries wait after just the updates that ask for them",
                  waits == service.awaitsPromotion(),
                  logged);
              Laws.hold(
                  "a service is updating while canaries wait",
                  !waits || "updating".equals(service.updateStatus().state()),
                  service);
            });
  }

  private void updated(String id, ServiceSpec was, ServiceSpec next) {
    if (count(next) == 0 || good.getOrDefault(id, was).taskTemplate().equals(next.taskTemplate())) {
      good.remove(id);
    } else if (was.replicas().orElseThrow() > 0 && next.replicas().orElseThrow() > 0) {
      good.putIfAbsent(id, was);
    }
  }

  private static long count(ServiceSpec spec) {
    return Long.parseLong(spec.label(CanaryPolicy.LABEL).orElse("0"));
  }

  static void plan(SwarmView view, ServiceId id, Plan plan, Instant now) {
    Service service = view.service(id).map(Versioned::value).orElse(null);
    if (service == null || !service.awaitsPromotion()) {
      return;
    }
    Set<Versioned<Task>> stopped = ServicePlanLaws.stopped(view, plan);
    Map<Boolean, List<Task>> staying =
        view.tasksOf(id).stream()
            .map(view.tasks()::get)
            .filter(entry -> !stopped.contains(entry))
            .map(Versioned::value)
            .filter(task -> !task.desired().isAfter(TaskState.RUNNING))
            .collect(Collectors.partitioningBy(task -> service.isCanary(task.revision())));
    List<Task> canaries = staying.get(true);
    long count = canaries.size();
    boolean takesBack = false;
    for (PlannedCommand order : plan.commands()) {
      switch (order) {
        case PlannedCommand.ToTask(_, TaskCommand.CreateTask(var task), _) ->
            Laws.hold(
                OLD_SPEC,
                task.spec().equals(service.previousSpec().taskTemplate())
                    || (task.replaces() == null && ++count <= count(service.spec())),
                task);
        case PlannedCommand.ToTask(TaskId task, TaskCommand.SetDesiredState(var desired), _)
            when desired == TaskState.SHUTDOWN ->
            mayStop(view, service, view.tasks().get(task).value(), staying.get(false));
        case PlannedCommand.ToService(_, ServiceCommand.PromoteCanaries _, _) ->
            mayPromote(view, service, canaries, staying.get(false), now);
        case PlannedCommand.ToService(_, ServiceCommand.RollBackFailedUpdate _, _) ->
            takesBack = true;
        default -> {}
      }
    }
    Laws.hold(
        "a canary that fails is taken back",
        takesBack
            || view.tasksOf(id).stream()
                .map(task -> view.tasks().get(task).value())
                .filter(
                    task ->
                        task.revision() == service.revision()
                            && task.desired() == TaskState.RUNNING)
                .noneMatch(task -> task.state() == TaskState.FAILED && task.countsAsAttempt()),
        service);
  }

  private static void mayStop(SwarmView view, Service service, Task task, List<Task> old) {
    Laws.hold(
        OLD_STAY,
        service.isCanary(task.revision())
            || task.state() != TaskState.RUNNING
            || view.node(task.nodeId())
                .filter(node -> node.value().isReady() && !node.value().isDrained())
                .isEmpty()
            || old.stream().anyMatch(other -> other.slot() == task.slot()),
        task);
  }

  private static void mayPromote(
      SwarmView view, Service service, List<Task> canaries, List<Task> old, Instant now) {
    Optional<Instant> latest =
        service
            .spec()
            .label(CanaryPolicy.PROMOTE_AFTER_LABEL)
            .flatMap(GoDuration::parse)
            .map(now::minus);
    Laws.hold(
        SOAKED,
        canaries.isEmpty()
            ? old.stream().noneMatch(task -> SpecDrift.isOutdated(view, service, task))
            : latest.isPresent()
                && canaries.stream()
                    .allMatch(
                        task ->
                            task.state() == TaskState.RUNNING
                                && !task.runningAt().isAfter(latest.get())),
        canaries);
  }

  /** Whether the task was created as a canary, or may have been. */
  static boolean mayBeOne(Task task) {
    return task.notBefore() == null
        && task.revision() > 1
        && task.serviceLabels().containsKey(CanaryPolicy.LABEL);
  }
}
