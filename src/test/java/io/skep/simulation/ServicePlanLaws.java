package io.skep.simulation;

import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand.SetUpdateStatus;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.UpdateStatus;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.PlannedCommand;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks the plans for a service against the view that they are based on. */
final class ServicePlanLaws {
  private static final Set<String> BACK = Set.of("rollback_started", "rollback_paused");
  private static final Duration LONGEST_STOP = Duration.ofMinutes(1);

  private ServicePlanLaws() {}

  static void check(SwarmView view, ServiceId id, Plan plan, Instant now) {
    Set<List<Object>> filled = new HashSet<>();
    for (PlannedCommand plannedCommand : plan.commands()) {
      switch (plannedCommand) {
        case PlannedCommand.ToService to -> {
          Laws.hold("a plan is for its own service alone", to.id().equals(id), id, to);
          if (to.command() instanceof SetUpdateStatus set
              && "rollback_completed".equals(set.status().state())) {
            Instant began = Objects.requireNonNull(view.services().get(id)).value().updatedAt();
            boolean wasSeen = now.isBefore(began) || !now.isBefore(began.plusSeconds(2));
            Laws.hold("a rollback lasts until a waiting client has seen it", wasSeen, id, began);
          }
        }
        case PlannedCommand.ToTask(TaskId task, TaskCommand.CreateTask create, long cause) -> {
          Laws.hold(
              "a plan is for its own service alone",
              create.task().serviceId().equals(id),
              id,
              create);
          List<Object> place = new ArrayList<>();
          place.add(create.task().slot());
          place.add(create.task().nodeId());
          Laws.hold("a plan fills a slot once", filled.add(place), id, create);
          fillsWhatIsEmpty(view, create.task(), stopped(view, plan));
        }
        case PlannedCommand.ToTask(TaskId task, TaskCommand.SetDesiredState desire, long cause) -> {
          Versioned<Task> entry = view.tasks().get(task);
          Laws.hold(
              "a plan is for its own service alone",
              entry != null && entry.value().serviceId().equals(id),
              id,
              desire);
          if (entry != null
              && entry.value().desired() == TaskState.READY
              && !desire.desired().isAfter(TaskState.COMPLETE)) {
            hasItsTurn(view, entry, now);
          }
        }
        default -> {}
      }
    }
  }

  /** Returns the tasks that the plan stops. */
  static Set<Versioned<Task>> stopped(SwarmView view, Plan plan) {
    Set<Versioned<Task>> stopped = new HashSet<>();
    for (PlannedCommand plannedCommand : plan.commands()) {
      if (plannedCommand
              instanceof
              PlannedCommand.ToTask(TaskId id, TaskCommand.SetDesiredState desire, long c)
          && desire.desired().isAfter(TaskState.COMPLETE)
          && view.tasks().get(id) != null) {
        stopped.add(view.tasks().get(id));
      }
    }
    return stopped;
  }

  /** A first task is only created in a slot without a task that should run. */
  private static void fillsWhatIsEmpty(
      SwarmView view, TaskCreated task, Set<Versioned<Task>> stopped) {
    if (task.notBefore() != null) {
      return;
    }
    Service service = view.services().get(task.serviceId()).value();
    for (Versioned<Task> entry : slot(view, task.serviceId(), task.slot(), task.nodeId())) {
      if (service.isCanary(task.revision()) != service.isCanary(entry.value().revision())) {
        continue;
      }
      Laws.hold(
          "at most one runnable task in a slot",
          !entry.value().isRunnable() || stopped.contains(entry),
          entry.value(),
          "and",
          task);
    }
  }

  /** An update ends a delay that no spec has named. */
  private static boolean isHurried(SwarmView view, Versioned<Task> entry) {
    return RestartPolicy.of(entry.value().spec()).delay() == null
        && Duration.between(entry.value().createdAt(), entry.value().notBefore())
                .compareTo(RestartPolicy.DEFAULT_DELAY)
            > 0
        && view.service(entry.value().serviceId()).orElseThrow().desiredIndex()
            > entry.createdIndex();
  }

  /** A waiting task starts only after its delay, and when the task that it replaces has stopped. */
  private static void hasItsTurn(SwarmView view, Versioned<Task> entry, Instant now) {
    Task task = entry.value();
    Laws.hold(
        "no replacement starts before its delay is over",
        task.notBefore() == null || !now.isBefore(task.notBefore()) || isHurried(view, entry),
        task);
    boolean byUpdate = task.replaces() == null;
    if (byUpdate ? isStartFirst(view, task) : DrainLaws.startsBeside(view, task)) {
      return;
    }
    NodeId node = isGlobal(view, task) ? task.nodeId() : null;
    for (Versioned<Task> other : slot(view, task.serviceId(), task.slot(), node)) {
      if (other.createdIndex() >= entry.createdIndex() || !isBlocking(view, other.value())) {
        continue;
      }
      boolean counts = byUpdate || isReplacedBy(view, other, task);
      boolean waited = !now.isBefore(task.createdAt().plus(LONGEST_STOP));
      boolean told = other.value().desired().isAfter(TaskState.COMPLETE);
      Laws.hold(
          "a replacement starts once the old task has stopped, or after a minute",
          !counts || (waited && told),
          task,
          "before",
          other.value());
    }
  }

  private static boolean isReplacedBy(SwarmView view, Versioned<Task> old, Task by) {
    TaskId replaces = by.replaces();
    return replaces != null && old.equals(view.tasks().get(replaces));
  }

  private static boolean isBlocking(SwarmView view, Task other) {
    if (other.state().isTerminal()) {
      return false;
    }
    if (other.state().compareTo(TaskState.ASSIGNED) < 0) {
      return !other.desired().isAfter(TaskState.COMPLETE);
    }
    Node node =
        view.node(Objects.requireNonNull(other.nodeId())).map(Versioned::value).orElse(null);
    return node != null && !node.isDown();
  }

  static boolean isStartFirst(SwarmView view, Task task) {
    Service service = view.service(task.serviceId()).map(Versioned::value).orElse(null);
    UpdateConfig config = service == null ? null : config(service.withoutCanaries());
    return config != null && "start-first".equals(config.order());
  }

  static @Nullable UpdateConfig config(Service service) {
    UpdateStatus status = service.updateStatus();
    boolean back = status != null && BACK.contains(String.valueOf(status.state()));
    boolean likeAnUpdate =
        back
            && UpdateStatus.DEPLOYMENT_ROLLED_BACK.equals(status.message())
            && service.spec().rollbackConfig() == null;
    return back && !likeAnUpdate ? service.spec().rollbackConfig() : service.spec().updateConfig();
  }

  private static boolean isGlobal(SwarmView view, Task task) {
    return view.service(task.serviceId())
        .map(Versioned::value)
        .map(service -> service.spec().mode())
        .filter(mode -> mode.global() != null || mode.globalJob() != null)
        .isPresent();
  }

  /**
   * Returns the tasks of a slot, the oldest first.
   *
   * @param node the node, for a global service
   */
  static List<Versioned<Task>> slot(
      SwarmView view, ServiceId service, long number, @Nullable NodeId node) {
    List<Versioned<Task>> tasks = new ArrayList<>();
    for (TaskId id : view.tasksOf(service)) {
      Versioned<Task> entry = view.tasks().get(id);
      if (entry.value().slot() == number && (node == null || node.equals(entry.value().nodeId()))) {
        tasks.add(entry);
      }
    }
    tasks.sort(Comparator.comparingLong(Versioned::createdIndex));
    return tasks;
  }
}
