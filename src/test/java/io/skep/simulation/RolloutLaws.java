package io.skep.simulation;

import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand.SetUpdateStatus;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskCommand;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.UpdateDeadline;
import io.skep.model.spec.UpdateStatus;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.SpecDrift;
import io.skep.state.Moves;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Checks that updates observe their parallelism and order, and stop after a failure. */
final class RolloutLaws {
  private static final UpdateConfig DEFAULT = new UpdateConfig(1, 0, "pause", 0, 0, "stop-first");
  private static final Set<String> STOPPED = Set.of("paused", "rollback_paused");

  private RolloutLaws() {}

  static void plan(SwarmView view, ServiceId id, Plan plan, Instant now) {
    Service service = view.service(id).map(Versioned::value).orElse(null);
    if (service == null || service.spec().mode().replicated() == null) {
      return;
    }
    CanaryLaws.plan(view, id, plan, now);
    if (service.awaitsPromotion()) {
      return;
    }
    UpdateConfig asked = ServicePlanLaws.config(service);
    UpdateConfig config = asked == null ? DEFAULT : asked;
    List<Task> made = madeByUpdate(view, id, service);
    long begun = plan.commands().stream().filter(RolloutLaws::begins).count();
    if (begun > 0) {
      UpdateStatus status = service.updateStatus();
      Laws.hold(
          "an update that is paused goes no further",
          status == null || !STOPPED.contains(String.valueOf(status.state())),
          id,
          status);
      Set<Task> stopped = new HashSet<>();
      ServicePlanLaws.stopped(view, plan).forEach(entry -> stopped.add(entry.value()));
      long busy =
          made.stream()
              .filter(t -> isUnderWay(t) && !stopped.contains(t) && !isLate(service, t, now))
              .count();
      Laws.hold(
          "an update changes no more at once than its parallelism",
          config.parallelism() == 0 || busy + begun <= config.parallelism(),
          id,
          busy,
          "and",
          begun,
          config,
          made);
      boolean watches = !"continue".equals(config.failureAction()) && config.maxFailureRatio() == 0;
      Laws.hold(
          "an update that has failed goes no further",
          !watches
              || status == null
              || !isUnderWay(status)
              || made.stream().noneMatch(task -> hasFailed(task, config)),
          id,
          made);
    }
    if ("start-first".equals(config.order())) {
      plan.commands().forEach(plannedCommand -> startsFirst(view, service, plannedCommand));
    }
    if (plan.commands().stream().anyMatch(RolloutLaws::completes)) {
      Set<Versioned<Task>> stopped = ServicePlanLaws.stopped(view, plan);
      for (TaskId task : view.tasksOf(id)) {
        Versioned<Task> entry = view.tasks().get(task);
        Laws.hold(
            "an update completes once nothing old is left but what its deadline gave up",
            !entry.value().isRunnable()
                || !SpecDrift.isOutdated(view, service, entry.value())
                || stopped.contains(entry)
                || made.stream()
                    .anyMatch(by -> by.slot() == entry.value().slot() && isLate(service, by, now))
                || hasWaitedFor(view, service, entry.value(), now),
            entry.value(),
            service);
      }
    }
  }

  private static boolean completes(PlannedCommand plannedCommand) {
    return plannedCommand
            instanceof PlannedCommand.ToService(ServiceId id, SetUpdateStatus set, long cause)
        && String.valueOf(set.status().state()).endsWith("completed");
  }

  private static boolean isUnderWay(UpdateStatus status) {
    return "updating".equals(status.state()) || "rollback_started".equals(status.state());
  }

  private static List<Task> madeByUpdate(SwarmView view, ServiceId id, Service service) {
    List<Task> made = new ArrayList<>();
    for (TaskId task : view.tasksOf(id)) {
      Task each = view.tasks().get(task).value();
      if (each.revision() == service.revision()
          && each.replaces() == null
          && each.notBefore() != null) {
        made.add(each);
      }
    }
    return made;
  }

  private static boolean begins(PlannedCommand plannedCommand) {
    return plannedCommand
            instanceof PlannedCommand.ToTask(TaskId id, TaskCommand.CreateTask create, long cause)
        && create.task().replaces() == null
        && create.task().notBefore() != null;
  }

  /** Whether the task has exceeded its deadline, so that the update does not wait for it. */
  private static boolean isLate(Service service, Task task, Instant now) {
    return UpdateDeadline.of(service.spec())
        .filter(deadline -> !now.isBefore(task.createdAt().plus(deadline)))
        .isPresent();
  }

  /** Whether the update found a new task beside this one, and has waited out its deadline. */
  private static boolean hasWaitedFor(SwarmView view, Service service, Task old, Instant now) {
    return UpdateDeadline.of(service.spec())
            .filter(deadline -> !now.isBefore(service.updateStatus().startedAt().plus(deadline)))
            .isPresent()
        && ServicePlanLaws.slot(view, old.serviceId(), old.slot(), null).stream()
            .map(Versioned::value)
            .filter(task -> !task.desired().isAfter(TaskState.RUNNING) && task.runningAt() == null)
            .anyMatch(task -> !SpecDrift.isOutdated(view, service, task));
  }

  /** Whether the task has neither started nor ended, and can be placed. */
  private static boolean isUnderWay(Task task) {
    boolean unplaceable = task.state() == TaskState.PENDING && task.status().err() != null;
    return task.isRunnable() && task.runningAt() == null && !unplaceable;
  }

  private static boolean hasFailed(Task task, UpdateConfig config) {
    Duration monitor =
        config.monitor() == 0 ? Duration.ofSeconds(5) : Duration.ofNanos(config.monitor());
    return (task.state() == TaskState.FAILED || task.state() == TaskState.REJECTED)
        && task.desired() != TaskState.REMOVE
        && !"interrupted".equals(task.status().message())
        && task.endedAt() != null
        && (task.runningAt() == null || !task.endedAt().isAfter(task.runningAt().plus(monitor)));
  }

  /**
   * With start-first order, a task that runs well is stopped only when another one runs in its
   * slot.
   */
  private static void startsFirst(SwarmView view, Service service, PlannedCommand plannedCommand) {
    if (!(plannedCommand
            instanceof PlannedCommand.ToTask(TaskId id, TaskCommand.SetDesiredState desire, long c))
        || desire.desired() != TaskState.SHUTDOWN) {
      return;
    }
    Task task = view.tasks().get(id).value();
    Node node =
        task.nodeId() == null ? null : view.node(task.nodeId()).map(Versioned::value).orElse(null);
    if (task.state() != TaskState.RUNNING
        || node == null
        || node.isDown()
        || node.isDrained()
        || service.isStopped()
        || Moves.moveRequiringStop(view, task).isPresent()
        || view.shared().homes().switchBackIndex(task).isPresent()
        || (task.spec().containerSpec().mounts() != null
            && service.spec().label("io.skep.data.move").filter("never"::equals).isPresent())
        || (CanaryLaws.mayBeOne(task)
            && ServicePlanLaws.slot(view, task.serviceId(), task.slot(), null).stream()
                .anyMatch(
                    old ->
                        old.value().revision() < task.revision()
                            && !old.value().desired().isAfter(TaskState.RUNNING)))
        || !SpecDrift.isOutdated(view, service, task)) {
      return;
    }
    Laws.hold(
        "start-first stops the old task once the new one runs",
        ServicePlanLaws.slot(view, task.serviceId(), task.slot(), null).stream()
            .map(Versioned::value)
            .filter(o -> !o.equals(task) && o.isRunnable())
            .anyMatch(o -> o.state() == TaskState.RUNNING || DataLaws.needsRoom(o)),
        task);
  }

  /** An update may only stop because of failures of its own tasks. */
  static void status(SwarmView before, ServiceId id, UpdateStatus status) {
    if (!STOPPED.contains(String.valueOf(status.state()))) {
      return;
    }
    String message = String.valueOf(status.message());
    Service service = before.service(id).map(Versioned::value).orElse(null);
    if (service != null && message.contains("of task ")) {
      TaskId task = new TaskId(message.substring(message.lastIndexOf(' ') + 1));
      Versioned<Task> entry = before.tasks().get(task);
      Laws.hold(
          "an update stops for a failure of its own tasks alone",
          entry != null
              && (entry.value().isMadeByUpdate()
                  ? entry.value().revision() == service.revision()
                  : service.canaries() != null
                      && entry.value().revision() >= service.canaries().since()
                      && CanaryLaws.mayBeOne(entry.value()))
              && entry.value().endedAt() != null,
          status,
          entry);
    }
  }
}
