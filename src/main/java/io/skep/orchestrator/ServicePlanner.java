package io.skep.orchestrator;

import io.skep.entity.data.DataEvent;
import io.skep.entity.move.MoveEvent;
import io.skep.entity.node.NodeEvent;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand.SetUpdateStatus;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.model.MoveId;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.limit.Limits;
import io.skep.model.spec.ReplicatedJob;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Plans the commands for one service at a time, from a view (snapshot) of the swarm's state. A
 * single planner covers replicas, restarts and updates, so that they never fill a slot (a replica
 * position) twice. A task is "wanted" until it is told to stop, and "runnable" if it is wanted and
 * has not ended. A command's {@code cause} is the log index of the event that led to it.
 */
public final class ServicePlanner implements Planner<ServiceId> {
  static final String NAME = "orchestrator";

  private final Supplier<TaskId> newTaskIds;
  private final Limits limits;

  public ServicePlanner(Supplier<TaskId> newTaskIds) {
    this(newTaskIds, Limits.DEFAULT);
  }

  /** Services that exceed {@code limits} get no further slots. */
  public ServicePlanner(Supplier<TaskId> newTaskIds, Limits limits) {
    this.newTaskIds = newTaskIds;
    this.limits = limits;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Plan plan(SwarmView view, ServiceId id, Instant now) {
    Plan.Builder builder = new Plan.Builder();
    Versioned<Service> entry = view.services().get(id);
    if (entry == null) {
      if (!OneOffNames.isOneOff(
          id)) { // the tasks of "skep run" have a service ID without a service
        removeOrphans(view, id, builder);
      }
      return builder.build();
    }
    planAllSlots(new ServiceContext(view, id, entry, now, newTaskIds, limits, builder));
    return builder.build();
  }

  /**
   * Plans from all of the service's slots. Returns a supplier of the planner that continues from
   * this plan incrementally, which supplies null if this service cannot be planned that way.
   */
  static Supplier<@Nullable IncrementalPlanner> planAllSlots(ServiceContext service) {
    if (service.service().isStopped()) {
      endUpdate(service);
    }
    if (service.service().runsNoTasks() && !service.isJob()) { // as when stopped
      SlotTasks.byNumber(service.view(), service.id()).stream()
          .flatMap(slot -> slot.wantedTasks().stream())
          .forEach(
              task ->
                  service.plan().setDesired(task, TaskState.SHUTDOWN, service.desiredStateIndex()));
      return () -> null;
    }
    ServiceMode mode = service.service().spec().mode();
    if (mode == null || mode.replicated() != null) {
      List<SlotTasks> slots = new ReplicatedPlan(service).plan();
      return () -> new IncrementalUpdatePlanner(service.id(), false, slots);
    }
    if (mode.global() != null) {
      List<SlotTasks> slots = new GlobalPlan(service).plan();
      return () -> new IncrementalUpdatePlanner(service.id(), true, slots);
    }
    ReplicatedJob job = mode.replicatedJob();
    if (job != null) {
      boolean mayBegin = new JobPlan(service).plan(job);
      return () -> mayBegin ? new IncrementalJobPlanner(service, job) : null;
    }
    new JobPlan(service).planGlobal();
    return () -> null;
  }

  /** Ends a stopped service's update or rollback, or the Docker CLI would wait for its tasks. */
  private static void endUpdate(ServiceContext service) {
    UpdateStatus status = service.service().updateStatus();
    if (status == null || status.completedAt() == null) {
      UpdateStatus completed =
          new UpdateStatus(
              UpdateState.COMPLETED, service.now(), service.now(), "the service is stopped");
      service
          .plan()
          .add(
              new PlannedCommand.ToService(
                  service.id(),
                  new SetUpdateStatus(service.service().revision(), completed),
                  service.desiredStateIndex()));
    }
  }

  @Override
  public long revision(SwarmView view, ServiceId id) {
    return view.service(id).map(entry -> entry.value().revision()).orElse(-1L);
  }

  private static void removeOrphans(SwarmView view, ServiceId id, Plan.Builder builder) {
    for (TaskId task : view.tasksOf(id)) {
      Versioned<Task> entry = view.tasks().get(task);
      if (entry != null) {
        long cause = view.removalIndex("service", id.value()).orElse(entry.createdIndex());
        builder.setDesired(new SlotTask(task, entry), TaskState.REMOVE, cause);
      }
    }
  }

  @Override
  public Set<ServiceId> affectedKeys(SwarmView before, SwarmView after, LoggedEvent event) {
    return switch (event.recorded().event()) {
      case ServiceEvent changed -> Set.of(new ServiceId(event.id()));
      case TaskEvent.TaskCreated created -> Set.of(created.serviceId());
      case TaskEvent.TaskAssigned assigned ->
          Eligibility.isAssignmentStale(after, assigned)
                  || isUpdateWithLocalData(after, new TaskId(event.id()))
              ? serviceOf(before, after, event)
              : Set.of();
      case TaskEvent.TaskStatusChanged changed -> affectedByStatus(before, after, event, changed);
      case TaskEvent changed -> serviceOf(before, after, event);
      case NodeEvent.ManagerStatusChanged changed -> Set.of();
      case NodeEvent.NetworksRepaired repaired -> Set.of();
      case NodeEvent changed -> affectedByNode(before, after, new NodeId(event.id()));
      case DataEvent.SlotsReturned changed -> // slots went back to older copies of their volumes
          changed.services().stream()
              .flatMap(name -> after.serviceNamed(name).stream())
              .collect(Collectors.toSet());
      case MoveEvent _ ->
          after.services().keySet().stream()
              .filter(
                  id ->
                      mayBeAffectedByMove(after, new MoveId(event.id()), after.services().get(id)))
              .collect(Collectors.toSet());
      default -> Set.of();
    };
  }

  /** A move transfers local volumes between nodes; a service's "homes" are the nodes with them. */
  private static boolean mayBeAffectedByMove(
      SwarmView view, MoveId id, @Nullable Versioned<Service> service) {
    String name = service == null ? "" : service.value().name();
    return !view.shared().homes().of(name).isEmpty()
        || view.shared().moves().get(id).stream()
            .flatMap(move -> move.value().spec().parts().stream())
            .flatMap(part -> part.uses().stream())
            .anyMatch(use -> use.service().equals(name));
  }

  /** Whether an update created the task and its slot has local volumes, for which it may wait. */
  private static boolean isUpdateWithLocalData(SwarmView view, TaskId id) {
    return view.task(id)
        .map(Versioned::value)
        .filter(task -> task.isMadeByUpdate() && !view.shared().homes().of(task).homes().isEmpty())
        .isPresent();
  }

  /** Replans if a task runs, ended, is pending, waits for its predecessor, or can replace it. */
  private static Set<ServiceId> affectedByStatus(
      SwarmView before, SwarmView after, LoggedEvent event, TaskEvent.TaskStatusChanged changed) {
    TaskState state = changed.status().state();
    Task task = after.task(new TaskId(event.id())).map(Versioned::value).orElse(null);
    if (state != null && state.isTerminal()) {
      Set<ServiceId> services = new HashSet<>(serviceOf(after, after, event));
      // The cleanup of ended tasks may already have removed the task from "after".
      after
          .task(new TaskId(event.id()))
          .or(() -> before.task(new TaskId(event.id())))
          .ifPresent(ended -> services.addAll(GlobalDrain.unblockedBy(after, ended.value())));
      return services;
    }
    if (state == TaskState.READY
        && task != null
        && Optional.ofNullable(task.replaces())
            .flatMap(after::task)
            .filter(old -> old.value().isRunnable())
            .isPresent()) {
      return Set.of(task.serviceId());
    }
    return state == TaskState.PENDING
            || (task != null && task.waitsForPredecessor())
            || (state != null && !TaskState.RUNNING.isAfter(state))
        ? serviceOf(after, after, event)
        : Set.of();
  }

  private static Set<ServiceId> serviceOf(SwarmView before, SwarmView after, LoggedEvent event) {
    TaskId id = new TaskId(event.id());
    Versioned<Task> entry = after.tasks().getOrDefault(id, before.tasks().get(id));
    return entry == null ? Set.of() : Set.of(entry.value().serviceId());
  }

  private static Set<ServiceId> affectedByNode(SwarmView before, SwarmView after, NodeId node) {
    Set<ServiceId> services = new HashSet<>();
    for (SwarmView view : new SwarmView[] {before, after}) {
      for (TaskId task : view.tasksOn(node)) {
        Versioned<Task> entry = view.tasks().get(task);
        if (entry != null) {
          services.add(entry.value().serviceId());
        }
      }
    }
    after
        .services()
        .forEach(
            (id, service) -> {
              if (service.value().spec().isGlobal()) {
                services.add(id);
              }
            });
    return services;
  }

  @Override
  public Set<ServiceId> allKeys(SwarmView view) {
    Set<ServiceId> all = new HashSet<>(view.services().keySet());
    all.addAll(view.tasksByService().keySet());
    return all;
  }
}
